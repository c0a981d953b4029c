package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/Azure/go-amqp"
)

type verb func(ctx context.Context, session *amqp.Session, queue string) error

func main() {
	verbs := map[string]verb{"put": produce, "get": consume}
	if len(os.Args) != 4 || verbs[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: amqp-client put|get URL QUEUE")
		os.Exit(2)
	}
	if err := run(context.Background(), verbs[os.Args[1]], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, "amqp-client:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, do verb, url, queue string) error {
	options := &amqp.ConnOptions{ContainerID: fmt.Sprint("orders-go-", os.Getpid()), SASLType: amqp.SASLTypeAnonymous()}
	if user := os.Getenv("MQ_USER"); user != "" {
		options.SASLType = amqp.SASLTypePlain(user, os.Getenv("MQ_PASSWORD"))
	}
	conn, err := amqp.Dial(ctx, url, options)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	return do(ctx, session, queue)
}

func produce(ctx context.Context, session *amqp.Session, queue string) error {
	sender, err := session.NewSender(ctx, queue, &amqp.SenderOptions{TargetCapabilities: []string{"queue"}})
	if err != nil {
		return err
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		msg := &amqp.Message{Header: &amqp.MessageHeader{Durable: true, Priority: 4}, Value: lines.Text()}
		if err := sender.Send(ctx, msg, nil); err != nil {
			return err
		}
		fmt.Fprintln(os.Stdout, "sent:", lines.Text())
	}
	return lines.Err()
}

func consume(ctx context.Context, session *amqp.Session, queue string) error {
	stop, cancel := signal.NotifyContext(ctx, syscall.SIGTERM, os.Interrupt)
	defer cancel()
	const manualCredit = -1
	receiver, err := session.NewReceiver(ctx, queue, &amqp.ReceiverOptions{Credit: manualCredit, SourceCapabilities: []string{"queue"}})
	if err != nil {
		return err
	}
	for stop.Err() == nil {
		msg, err := next(ctx, stop, receiver)
		if err != nil {
			return err
		}
		if msg == nil {
			break
		}
		// Your work goes here. A body of bytes is in msg.GetData().
		if _, err := fmt.Fprintln(os.Stdout, "got:", msg.Value); err != nil {
			return err
		}
		if err := receiver.AcceptMessage(ctx, msg); err != nil {
			return err
		}
	}
	return receiver.Close(ctx)
}

// next asks for one message. After a stop, it returns the message that was already on its way, or nil.
func next(ctx, stop context.Context, receiver *amqp.Receiver) (*amqp.Message, error) {
	if err := receiver.IssueCredit(1); err != nil {
		return nil, err
	}
	msg, err := receiver.Receive(stop, nil)
	if !errors.Is(err, context.Canceled) {
		return msg, err
	}
	err = receiver.DrainCredit(ctx, nil)
	return receiver.Prefetched(), err
}
