package mqengine

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/transport"
)

// startWithShortSendWait starts a queue manager that has a queue Q and disconnects stalled clients after two
// seconds. The returned connection is in this process, so that limit does not apply to it.
func startWithShortSendWait(t *testing.T) (c local.Conn, folder string) {
	t.Helper()
	_, folder = startFolder(t, testdir.Short(t))
	if err := End(testContext(t), folder, "QM1", local.EndMode{}); err != nil {
		t.Fatal(err)
	}
	q, err := Start(testContext(t), Options{Name: "QM1", Folder: folder, sendWait: 2 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(testContext(t)) })
	if c, err = q.Connect(testContext(t), api.Appl{Tag: "test"}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Disconnect(context.Background()) })
	run(t, c, "DEFINE QLOCAL(Q)")
	return c, folder
}

// rawSocket returns a plain socket on which the preface and a hello were sent.
func rawSocket(t *testing.T, folder string) net.Conn {
	t.Helper()
	nc, err := net.Dial("unix", SocketPath(folder))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nc.Close() })
	h := local.Hello{Version: local.ProtocolVersion, Tag: "bad"}
	frame := h.Encode()
	if _, err := nc.Write(append(binary.BigEndian.AppendUint32([]byte("SITDL\x00\x00\x01"), uint32(len(frame))), frame...)); err != nil {
		t.Fatal(err)
	}
	return nc
}

func sendFrame(t *testing.T, w io.Writer, tag uint64, req api.Request, body []byte) {
	t.Helper()
	b, err := local.AppendRequest(nil, tag, req)
	if err != nil {
		t.Fatal(err)
	}
	b = append(b, body...)
	if _, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...)); err != nil {
		t.Fatal(err)
	}
}

func logged(t *testing.T, folder, text string) func() bool {
	return func() bool {
		log, err := os.ReadFile(errorLogName(folder+"/errors", 1))
		if err != nil {
			t.Error(err)
		}
		return strings.Contains(string(log), text)
	}
}

// A client that pauses within a large put does not block other clients. When it disconnects there, its unit of
// work is backed out and its handles are closed.
func TestClient_EndsInAFrame_BackedOut(t *testing.T) {
	t.Parallel()
	_, folder := startFolder(t, testdir.Short(t))
	c := dialTo(t, folder)
	run(t, c, "DEFINE QLOCAL(Q)")
	nc := rawSocket(t, folder)
	sendFrame(t, nc, 1, api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: outputAndInput}, nil)
	sendFrame(t, nc, 2, &api.PutReq{Handle: 1, MD: mqi.NewMD(), PMO: mqi.PMO{Options: mqi.MQPMO_SYNCPOINT}}, []byte("mine"))
	eventually(t, "the client's put is uncommitted", func() bool { st, _ := statusOf(t, c, "Q"); return st.Uncom == 1 })
	if _, err := nc.Write(binary.BigEndian.AppendUint32(nil, 50<<20)); err != nil {
		t.Fatal(err)
	}
	if _, err := nc.Write([]byte{byte(local.KindPut), 3, 1}); err != nil {
		t.Fatal(err)
	}
	h := open(t, c, "Q", mqi.MQOO_OUTPUT)
	for range 10 {
		put(t, c, h, "theirs", 0)
	}
	if err := nc.(*net.UnixConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the client is disconnected and its put backed out", func() bool {
		st, _ := statusOf(t, c, "Q")
		return len(st.Readers) == 0 && st.Uncom == 0 && st.CurDepth == 10
	})
}

// A client that stalls within a short frame is disconnected after the timeout, and the reason is logged.
func TestClient_StallsInAFrame_Ended(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	c, folder := startWithShortSendWait(t)
	nc := rawSocket(t, folder)
	sendFrame(t, nc, 1, api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: mqi.MQOO_INPUT_SHARED}, nil)
	eventually(t, "the client has the queue open", func() bool { st, _ := statusOf(t, c, "Q"); return len(st.Readers) == 1 })
	if _, err := nc.Write(binary.BigEndian.AppendUint32(nil, 20_000)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the client is disconnected", func() bool { st, _ := statusOf(t, c, "Q"); return len(st.Readers) == 0 })
	eventually(t, "the reason is logged", logged(t, folder, "AMQ9207E"))
	eventually(t, "the reason is logged", logged(t, folder, transport.ErrStalled.Error()))
}

// A client that stops reading its replies is disconnected after the timeout, even if only a few are queued. A
// hung program must not keep its unit of work open.
func TestClient_StopsReading_EndedInTime(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	c, folder := startWithShortSendWait(t)
	h := open(t, c, "Q", mqi.MQOO_OUTPUT)
	for range 8 {
		put(t, c, h, strings.Repeat("x", 1<<20), 0)
	}
	nc := rawSocket(t, folder)
	sendFrame(t, nc, 1, api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: mqi.MQOO_INPUT_SHARED}, nil)
	for tag := range uint64(8) {
		sendFrame(t, nc, tag+2, &api.GetReq{Handle: 1, MD: mqi.NewMD(), GMO: mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: -1}}, nil)
	}
	eventually(t, "the client has got messages", func() bool { st, _ := statusOf(t, c, "Q"); return st.Gets > 0 })
	put(t, c, h, "others go on", 0)
	eventually(t, "the gets are backed out", func() bool {
		st, _ := statusOf(t, c, "Q")
		return st.Uncom == 0 && st.CurDepth == 9 && len(st.Readers) == 0
	})
	eventually(t, "the reason is logged", logged(t, folder, "does not read its answers"))
}

// The reason is also logged if sending a reply detects the slow link before the session's reader does.
func TestSession_AnswerFindsSlowLink_ReasonIsLogged(t *testing.T) {
	t.Parallel()
	q, folder := startFolder(t, testdir.Short(t))
	s := &session{qm: q, link: rawLink(t, folder)}
	s.abort(transport.ErrSlow)
	eventually(t, "the reason is logged", logged(t, folder, "does not read its answers"))
}

// A client that sends calls as fast as it can does not starve other clients.
func TestClient_Floods_OthersAreServed(t *testing.T) {
	t.Parallel()
	_, folder := startFolder(t, testdir.Short(t))
	c := dialTo(t, folder)
	run(t, c, "DEFINE QLOCAL(Q)")
	link := rawLink(t, folder)
	stop, flooded := make(chan struct{}), make(chan int)
	go func() { // read the replies, so that the client is not disconnected as slow
		for {
			if _, err := link.Receive(); err != nil {
				return
			}
		}
	}()
	go func() {
		b, err := local.AppendRequest(nil, 1, api.BackReq{})
		if err != nil {
			t.Error(err)
		}
		n := 0
		for {
			select {
			case <-stop:
				flooded <- n
				return
			default:
			}
			if link.Send(b) != nil {
				flooded <- n
				return
			}
			n++
		}
	}()
	h := open(t, c, "Q", mqi.MQOO_OUTPUT)
	for range 50 {
		put(t, c, h, "through", 0)
	}
	close(stop)
	if n := <-flooded; n < local.MaxOutstanding {
		t.Errorf("the flooding client sent only %d calls", n)
	}
}

// Randomly corrupted frames get a reason code or end their own connection. Other connections are not affected.
func TestSession_CorruptFrames_OthersUnaffected(t *testing.T) {
	t.Parallel()
	q, folder := startFolder(t, testdir.Short(t))
	c := dialTo(t, folder)
	run(t, c, "DEFINE QLOCAL(Q)")
	h := open(t, c, "Q", outputAndInput)
	seed := testseed.Seed(t)
	r := rand.New(rand.NewPCG(seed, 1))
	frames := validFrames(t)
	for range 150 {
		link := rawLink(t, folder)
		for range 1 + r.IntN(20) {
			if link.Send(mutateFrame(r, frames)) != nil {
				break // the queue manager closed the connection
			}
		}
		if r.IntN(2) == 0 {
			if err := link.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
				t.Errorf("seed %d: %v", seed, err)
			}
		}
	}
	put(t, c, h, "still there", 0)
	select {
	case <-q.Done():
		t.Fatalf("seed %d: the queue manager ended: %v", seed, q.Err())
	default:
	}
}

// validFrames returns examples of the frames that a client sends after its hello.
func validFrames(t *testing.T) (frames [][]byte) {
	t.Helper()
	command, bad := mqsc.Parse("DISPLAY QLOCAL(*) WHERE(CURDEPTH GT 0)")
	if bad != nil {
		t.Fatal(bad)
	}
	for _, req := range []api.Request{
		&api.PutReq{OD: mqi.OD{ObjectName: "Q"}, MD: mqi.NewMD()}, &api.GetReq{Handle: 1, MD: mqi.NewMD()},
		&api.PutReq{Handle: 1, MD: mqi.NewMD(), Props: []mqi.Property{{Name: "p", Type: 'i', Value: make([]byte, 8)}}},
		api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: mqi.MQOO_BROWSE, Selection: "p > 1"}, api.CloseReq{Handle: 1, Options: 2},
		api.CommitReq{}, api.BackReq{}, api.CancelReq{Tag: 3}, api.CommandReq{Command: command},
		api.MoveReq{From: "Q", Skip: make([]api.MoveKey, 1)}, api.InstancesReq{Queues: []string{"Q"}},
		api.ExplainReq{Queue: "Q", QMgr: "QM2", Arriving: true},
	} {
		b, err := local.AppendRequest(nil, 3, req)
		if err != nil {
			t.Fatal(err)
		}
		frames = append(frames, b)
	}
	return append(frames, append(local.AppendHead(nil, local.KindSample, 3), 7, 1),
		local.AppendHead(nil, local.KindWatch, 3), local.AppendHead(nil, local.KindDisconnect, 3))
}

// mutateFrame returns one of frames with bytes changed, removed or added. It never returns KindEnd, which would
// end the queue manager.
func mutateFrame(r *rand.Rand, frames [][]byte) []byte {
	for {
		frame := append([]byte(nil), frames[r.IntN(len(frames))]...)
		for range r.IntN(4) {
			switch at := r.IntN(len(frame)); r.IntN(4) {
			case 0:
				frame[at] = byte(r.Uint32())
			case 1:
				frame = frame[:max(at, 1)]
			case 2:
				frame = append(frame, byte(r.Uint32()))
			case 3:
				frame[at] = 0xff
			}
		}
		if local.Kind(frame[0]) != local.KindEnd {
			return frame
		}
	}
}
