package mqengine_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

func ExampleNewMemory() {
	ctx := context.Background()
	qm, err := mqengine.NewMemory(ctx, "QM1", "DEFINE QLOCAL(ORDERS)")
	if err != nil {
		log.Fatal(err)
	}
	defer qm.Close()

	if err := qm.Put(ctx, "ORDERS", []byte("hello")); err != nil {
		log.Fatal(err)
	}
	msg, err := qm.Get(ctx, "ORDERS")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(msg.Body))
	// Output: hello
}

func ExampleNewCluster() {
	ctx := context.Background()
	cluster, err := mqengine.NewCluster(ctx, "DEMO", "QM1", "QM2", "QM3")
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()

	if _, err := cluster.QMgr("QM3").Command(ctx, "DEFINE QLOCAL(ORDERS) CLUSTER(DEMO)"); err != nil {
		log.Fatal(err)
	}
	if err := cluster.Settle(ctx); err != nil {
		log.Fatal(err)
	}
	if err := cluster.QMgr("QM1").Put(ctx, "ORDERS", []byte("over the channel")); err != nil {
		log.Fatal(err)
	}
	msg, err := cluster.QMgr("QM3").Get(ctx, "ORDERS")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(msg.Body))
	// Output: over the channel
}

func ExampleQueueManager_Command() {
	ctx := context.Background()
	qm, err := mqengine.NewMemory(ctx, "QM1", "DEFINE QLOCAL(ORDERS) MAXDEPTH(100)")
	if err != nil {
		log.Fatal(err)
	}
	defer qm.Close()

	answers, err := qm.Command(ctx, "DISPLAY QLOCAL(ORDERS) MAXDEPTH CURDEPTH")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(answers[0].Value("MAXDEPTH"), answers[0].Value("CURDEPTH"))

	_, err = qm.Command(ctx, "DEFINE QLOCAL(ORDERS)")
	fmt.Println(err)
	// Output:
	// 100 0
	// queue manager QM1: DEFINE QLOCAL(ORDERS): AMQ8150E: IBM MQ object already exists.
}

// A connection provides the whole MQI. This example backs out a unit of work.
func ExampleQueueManager_Connect() {
	ctx := context.Background()
	qm, err := mqengine.NewMemory(ctx, "QM1", "DEFINE QLOCAL(ORDERS)")
	if err != nil {
		log.Fatal(err)
	}
	defer qm.Close()
	conn, err := qm.Connect(ctx, mqengine.Appl{Tag: "orders"})
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Disconnect(ctx)

	queue, _, err := conn.Open(ctx, mqi.OD{ObjectName: "ORDERS"}, mqi.MQOO_OUTPUT|mqi.MQOO_INPUT_SHARED)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := conn.Put(ctx, queue, &mqengine.Message{Body: []byte("a")}, mqi.PMO{Options: mqi.MQPMO_SYNCPOINT}); err != nil {
		log.Fatal(err)
	}
	if err := conn.Back(ctx); err != nil {
		log.Fatal(err)
	}
	_, err = conn.Get(ctx, queue, mqi.MD{}, mqi.GMO{})
	fmt.Println(errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE))
	// Output: true
}
