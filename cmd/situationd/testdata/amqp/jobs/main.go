// Command jobs is the go-amqp reader of jobs.sh:
//
//	jobs URL MEMBER QUEUE...
//
// Each QUEUE gets a session and a goroutine. The program ends when it loses its connection.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/Azure/go-amqp"
)

func main() {
	ctx := context.Background()
	conn, err := amqp.Dial(ctx, os.Args[1], nil)
	check(err)
	for _, queue := range os.Args[3:] {
		go read(ctx, conn, os.Args[2], queue)
	}
	select {}
}

func read(ctx context.Context, conn *amqp.Conn, member, queue string) {
	session, err := conn.NewSession(ctx, nil)
	check(err)
	receiver, err := session.NewReceiver(ctx, queue, nil)
	check(err)
	for {
		msg, err := receiver.Receive(ctx, nil)
		check(err)
		work(member, fmt.Sprint(msg.Value))
		check(receiver.AcceptMessage(ctx, msg))
	}
}

func work(member, body string) {
	var job string
	var millis int
	_, err := fmt.Sscan(body, &job, &millis)
	check(err)
	fmt.Println("began", member, job, time.Now().UnixMilli())
	for exists("block-" + member) {
		time.Sleep(100 * time.Millisecond)
	}
	time.Sleep(time.Duration(millis) * time.Millisecond)
	fmt.Println("done", member, job, time.Now().UnixMilli())
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
