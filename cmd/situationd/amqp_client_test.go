package main

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/Azure/go-amqp"
)

// amqpClient is the scripts' command amqpclient [-name ID] [-send TEXT] URL QUEUE. Without -send, it prints one
// message, and then hangs without acknowledging it until it is disconnected. With -dump N [-selector TEXT], it
// accepts N messages, and prints all their sections. With -habit NAME, it reads up to the message "bad".
// With -kinds, it sends one message for each kind of body.
func amqpClient() {
	flags := flag.NewFlagSet("amqpclient", flag.ExitOnError)
	name := flags.String("name", "", "container id")
	text := flags.String("send", "", "body of the message to send")
	count := flags.Int("dump", 0, "number of messages to print in full")
	selector := flags.String("selector", "", "selector for -dump")
	habit := flags.String("habit", "", "panic or release")
	kinds := flags.Bool("kinds", false, "send one message for each kind of body")
	_ = flags.Parse(os.Args[1:]) // it exits on an error
	var err error
	switch {
	case *count > 0:
		err = dumpAMQPMessages(flags.Arg(0), flags.Arg(1), *selector, *count)
	case *kinds:
		err = sendEachKind(context.Background(), flags.Arg(0), flags.Arg(1))
	case *habit != "":
		err = readUntilBad(context.Background(), flags.Arg(0), flags.Arg(1), *habit)
	default:
		err = runAMQPClient(context.Background(), flags.Arg(0), flags.Arg(1), *name, *text)
	}
	if err != nil {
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

// sendEachKind sends five messages, which are the same in every run.
func sendEachKind(ctx context.Context, url, queue string) error {
	conn, err := amqp.Dial(ctx, url, nil)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the messages are confirmed by then
	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	sender, err := session.NewSender(ctx, queue, nil)
	if err != nil {
		return err
	}
	for i, kind := range []struct {
		contentType string
		msg         amqp.Message
	}{
		{"application/x-java-serialized-object", amqp.Message{Data: [][]byte{{0xAC, 0xED, 0, 5}}, Annotations: amqp.Annotations{"x-opt-jms-msg-type": int8(1)}}},
		{"application/json", amqp.Message{Data: [][]byte{[]byte(`{"order":7}`)}}},
		{"text/plain", amqp.Message{Value: "seven"}},
		{"map", amqp.Message{Value: map[string]any{"order": int32(7)}}},
		{"stream", amqp.Message{Sequence: [][]any{{"seven", true}}}},
	} {
		msg := &kind.msg
		msg.Header = &amqp.MessageHeader{Durable: true, Priority: 6}
		msg.Properties = &amqp.MessageProperties{MessageID: fmt.Sprint("ID:order-", i), CorrelationID: uint64(i), ContentType: &kind.contentType}
		msg.ApplicationProperties = map[string]any{"attempt": int16(2)}
		if err := sender.Send(ctx, msg, nil); err != nil {
			return err
		}
	}
	return nil
}

// readUntilBad accepts messages until one is "bad". It then panics, or releases that message and ends.
func readUntilBad(ctx context.Context, url, queue, habit string) error {
	conn, err := amqp.Dial(ctx, url, nil)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // also after the panic
	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	credit := int32(10)
	if habit == "release" {
		credit = -1 // with credit left, the released message would come again
	}
	receiver, err := session.NewReceiver(ctx, queue, &amqp.ReceiverOptions{Credit: credit})
	if err != nil {
		return err
	}
	for {
		if credit < 0 {
			if err := receiver.IssueCredit(1); err != nil {
				return err
			}
		}
		msg, err := receiver.Receive(ctx, nil)
		if err != nil {
			return err
		}
		fmt.Println("got:", msg.Value)
		if msg.Value == "bad" && habit == "release" {
			return errors.Join(receiver.ReleaseMessage(ctx, msg), receiver.Close(ctx))
		}
		if msg.Value == "bad" {
			panic("a bad message")
		}
		if err := receiver.AcceptMessage(ctx, msg); err != nil {
			return err
		}
	}
}

func dumpAMQPMessages(url, queue, selector string, count int) error {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	conn, err := amqp.Dial(ctx, url, nil)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the messages are printed by then
	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	options := amqp.ReceiverOptions{Credit: -1} // a prefetched message would count as backed out
	if selector != "" {
		options.Filters = []amqp.LinkFilter{amqp.NewSelectorFilter(selector)}
	}
	receiver, err := session.NewReceiver(ctx, queue, &options)
	if err != nil {
		return err
	}
	for range count {
		if err := receiver.IssueCredit(1); err != nil {
			return err
		}
		msg, err := receiver.Receive(ctx, nil)
		if err != nil {
			return err
		}
		fmt.Println("message")
		fmt.Println(strings.Join(typedLines("  ", reflect.ValueOf(msg)), "\n"))
		if err := receiver.AcceptMessage(ctx, msg); err != nil {
			return err
		}
	}
	return receiver.Close(ctx)
}

// typedLines returns a line with the path, type and content of each value in v. It omits fields that are not set.
func typedLines(path string, v reflect.Value) (lines []string) {
	if !v.IsValid() {
		return []string{path + " null"}
	}
	switch value := v.Interface().(type) {
	case time.Time:
		return []string{path + " timestamp " + value.UTC().Format(time.RFC3339Nano)}
	case []byte:
		return []string{fmt.Sprintf("%s binary %+q", path, value)}
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return typedLines(path, v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && field.Name != "DeliveryTag" && !value.IsZero() { // the tag belongs to the link
				lines = append(lines, typedLines(path+"."+field.Name, value)...)
			}
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			lines = append(lines, typedLines(fmt.Sprintf("%s[%v]", path, key), value)...)
		}
		slices.Sort(lines)
	case reflect.Slice:
		for i := range v.Len() {
			lines = append(lines, typedLines(fmt.Sprintf("%s[%d]", path, i), v.Index(i))...)
		}
	default:
		return []string{fmt.Sprintf("%s %s %v", path, v.Type(), v)}
	}
	return lines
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
