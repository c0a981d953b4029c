package conntest

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Test is one test of a Conn. Each call of connect returns a new connection with the APPLTAG "test". All lead
// to the same queue manager QM1, which has no application queues.
type Test struct {
	Name string
	Run  func(t *testing.T, connect func() local.Conn)
}

// Calls returns the tests of the MQI calls and of MQSC commands.
func Calls() []Test {
	return []Test{
		{"put and get", testPutGet},
		{"zero descriptors", testZeroDescriptors},
		{"syncpoint", testSyncpoint},
		{"errors name the call", testErrors},
		{"truncation", testTruncation},
		{"waiting get", testWaitingGet},
		{"cancelled get", testCancelledGet},
		{"pipelined calls", testPipelined},
		{"commands", testCommands},
		{"properties", testProperties},
		{"groups", testGroups},
		{"selection", testSelection},
		{"reports", testReports},
		{"trigger", testTrigger},
		{"browse lock", testBrowseLock},
		{"disconnect", testDisconnect},
	}
}

// OutputAndInput are the options that open a queue for output and shared input.
const OutputAndInput = mqi.MQOO_OUTPUT | mqi.MQOO_INPUT_SHARED

// Context returns a context that ends with the test, or after a minute.
func Context(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 60*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// Command runs an MQSC command that must succeed.
func Command(t testing.TB, c local.Conn, text string) mqsc.Result {
	t.Helper()
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		t.Fatal(bad)
	}
	res, err := c.Command(Context(t), cmd)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if res.Failed {
		t.Fatalf("%s: %s", text, rendered(res))
	}
	return res
}

// Open opens a queue.
func Open(t testing.TB, c local.Conn, queue string, options int32) local.Handle {
	t.Helper()
	h, _, err := c.Open(Context(t), mqi.OD{ObjectName: queue}, options)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// Message returns a persistent message with the given body.
func Message(body string) *local.Message {
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_PERSISTENT
	return &local.Message{MD: md, Body: []byte(body)}
}

// Put puts a persistent message with the given body.
func Put(t testing.TB, c local.Conn, h local.Handle, body string, options int32) api.PutResult {
	t.Helper()
	res, err := c.Put(Context(t), h, Message(body), mqi.PMO{Options: options})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// Get returns the body of the next message, or the reason code if the get fails.
func Get(t testing.TB, c local.Conn, h local.Handle, options int32) (string, mqi.Reason) {
	t.Helper()
	m, err := c.Get(Context(t), h, mqi.NewMD(), mqi.GMO{Options: options, MaxLength: -1})
	if err != nil {
		return "", mqi.ReasonOf(err)
	}
	return string(m.Body), mqi.MQRC_NONE
}

// WantGet gets the next message and checks that its body is want.
func WantGet(t testing.TB, c local.Conn, h local.Handle, want string, options int32) {
	t.Helper()
	if got, reason := Get(t, c, h, options); got != want || reason != mqi.MQRC_NONE {
		t.Fatalf("got %q, %v; want %q", got, reason, want)
	}
}

// WantEmpty checks that no message is available.
func WantEmpty(t testing.TB, c local.Conn, h local.Handle) {
	t.Helper()
	if got, reason := Get(t, c, h, 0); reason != mqi.MQRC_NO_MSG_AVAILABLE {
		t.Fatalf("got %q, %v; want an empty queue", got, reason)
	}
}

// PutMessage puts msg and returns its MsgId.
func PutMessage(t testing.TB, c local.Conn, h local.Handle, msg *local.Message, options int32) mqi.MsgId {
	t.Helper()
	res, err := c.Put(Context(t), h, msg, mqi.PMO{Options: options})
	if err != nil {
		t.Fatal(err)
	}
	return res.MsgId
}

func rendered(res mqsc.Result) string {
	var b []byte
	for _, r := range res.Responses {
		b = r.AppendText(b)
	}
	return string(b)
}

// Depth returns the CURDEPTH of a local queue.
func Depth(t testing.TB, c local.Conn, queue string) int {
	t.Helper()
	for _, r := range Command(t, c, "DISPLAY QLOCAL("+queue+") CURDEPTH").Responses {
		for _, f := range r.Fields {
			if f.Key == "CURDEPTH" && len(f.Values) == 1 {
				n, err := strconv.Atoi(f.Values[0])
				if err != nil {
					t.Fatal(err)
				}
				return n
			}
		}
	}
	t.Fatalf("DISPLAY shows no depth of %s", queue)
	return 0
}
