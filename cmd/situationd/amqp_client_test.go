package main

import (
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"os"
	"regexp"

	"github.com/Azure/go-amqp"
)

// amqpClient is the scripts' command amqpclient [-name ID] [-send TEXT] URL QUEUE. Without -send, it prints one
// message, and then hangs without acknowledging it until it is disconnected.
func amqpClient() {
	flags := flag.NewFlagSet("amqpclient", flag.ExitOnError)
	name := flags.String("name", "", "container id")
	text := flags.String("send", "", "body of the message to send")
	_ = flags.Parse(os.Args[1:]) // it exits on an error
	if err := runAMQPClient(context.Background(), flags.Arg(0), flags.Arg(1), *name, *text); err != nil {
		fmt.Fprintln(os.Stderr, "amqpclient:", err)
		os.Exit(1)
	}
}

func runAMQPClient(ctx context.Context, url, queue, name, text string) error {
	conn, err := amqp.Dial(ctx, url, &amqp.ConnOptions{ContainerID: name, TLSConfig: &tls.Config{InsecureSkipVerify: true}}) // the certificate names no host
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the server may have closed it
	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	if text != "" {
		sender, err := session.NewSender(ctx, queue, nil)
		if err != nil {
			return err
		}
		return sender.Send(ctx, &amqp.Message{Value: text, ApplicationProperties: map[string]any{"colour": "\x1b[31m"}}, nil)
	}
	receiver, err := session.NewReceiver(ctx, queue, nil)
	if err != nil {
		return err
	}
	for {
		msg, err := receiver.Receive(ctx, nil)
		if err != nil {
			return err
		}
		fmt.Println("got", msg.Value)
	}
}

// sendsWithAMQP sends a request to each address that the demo has printed.
func (v *visitor) sendsWithAMQP() {
	v.t.Helper()
	urls := regexp.MustCompile(`amqp://127\.0\.0\.1:\d+`).FindAllString(readText(v.t, v.screen), -1)
	if len(urls) != 3 {
		v.t.Errorf("the demo prints the AMQP addresses %q, want three", urls)
	}
	for _, url := range urls {
		if err := runAMQPClient(v.t.Context(), url, "DCQ1", "visitor", "hello"); err != nil {
			v.t.Errorf("send to %s: %v", url, err)
		}
	}
}
