package mqi

import (
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A connection through the IBM MQ library behaves like one through the embedded queue manager's socket.
func TestConn(t *testing.T) {
	t.Parallel()
	for _, tt := range conntest.Calls() {
		t.Run(tt.Name, func(t *testing.T) {
			t.Parallel()
			o := options(t, startQMgr(t))
			tt.Run(t, func() local.Conn { return connect(t, o) })
		})
	}
}

// Requests that only the embedded queue manager supports are refused, and the connection remains usable.
func TestConn_RequestsOfEmbedded_Refused(t *testing.T) {
	t.Parallel()
	ctx, c := conntest.Context(t), dialMQI(t, options(t, startQMgr(t)))
	for name, call := range map[string]func() error{
		"command":   func() error { _, err := c.Command(ctx, commands(t, "PING QMGR")[0]); return err },
		"move":      func() error { _, err := c.Move(ctx, api.MoveReq{From: "Q", To: "Q"}); return err },
		"instances": func() error { _, err := c.Instances(ctx, api.InstancesReq{}); return err },
		"explain":   func() error { _, err := c.Explain(ctx, api.ExplainReq{Queue: "Q"}); return err },
		"sample":    func() error { _, err := c.Sample(ctx, 0); return err },
		"watch":     func() error { _, err := c.Watch(ctx); return err },
	} {
		if err := call(); mqi.ReasonOf(err) != mqi.MQRC_FUNCTION_NOT_SUPPORTED {
			t.Errorf("%s returned %v", name, err)
		}
	}
	if err := c.Commit(ctx); err != nil {
		t.Error(err)
	}
}
