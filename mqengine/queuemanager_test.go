package mqengine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// A folder that was copied or renamed does not start under another name.
func TestStart_FolderOfAnother_Refused(t *testing.T) {
	t.Parallel()
	data := testdir.Short(t)
	q, folder := startFolder(t, data)
	if err := q.Stop(testContext(t)); err != nil {
		t.Fatal(err)
	}
	other, err := Folder(data, "QM2")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(folder, other); err != nil {
		t.Fatal(err)
	}
	if _, err := Start(testContext(t), Options{Name: "QM2", Folder: other}); err == nil || !strings.Contains(err.Error(), "these are the data of queue manager QM1, not of QM2") {
		t.Errorf("start gives %v", err)
	}
	if err := os.Rename(other, folder); err != nil {
		t.Fatal(err)
	}
	restartFolder(t, folder)
}

// Bodies beyond the budget are read back from the store, before and after a restart. This includes a get whose
// turn also deletes the body.
func TestQueueManager_BodiesBeyondBudget_ReadBack(t *testing.T) {
	t.Parallel()
	data := testdir.Short(t)
	_, folder := startFolder(t, data)
	stopAll := func(q *QueueManager) {
		t.Helper()
		if err := q.Stop(testContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	start := func() *QueueManager {
		t.Helper()
		q, err := Start(testContext(t), Options{Name: "QM1", Folder: folder, BodyBudget: 1000})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = q.Stop(context.Background()) })
		return q
	}
	first, err := Dial(testContext(t), folder, "QM1", api.Appl{Tag: "end"})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(first.Disconnect(testContext(t)), End(testContext(t), folder, "QM1", local.EndMode{})); err != nil {
		t.Fatal(err)
	}
	q := start()
	c := connectTo(t, q)
	run(t, c, "DEFINE QLOCAL(Q)")
	h := open(t, c, "Q", outputAndInput)
	const n = 40
	body := func(i int) string { return fmt.Sprintf("%d-%s", i, strings.Repeat("x", 100*i)) }
	for i := range n {
		put(t, c, h, body(i), 0)
	}
	for i := range n / 2 {
		wantGet(t, c, h, body(i), 0)
	}
	stopAll(q)
	c = connectTo(t, start())
	h = open(t, c, "Q", outputAndInput)
	for i := n / 2; i < n; i++ {
		wantGet(t, c, h, body(i), 0)
	}
	wantEmpty(t, c, h)
}

// A crash keeps committed persistent messages, and loses uncommitted and nonpersistent ones.
func TestQueueManager_Crash_KeepsCommitted(t *testing.T) {
	t.Parallel()
	s := newMemoryStore(t)
	q := startMemory(t, s)
	c := connectTo(t, q)
	run(t, c, "DEFINE QLOCAL(Q)")
	h := open(t, c, "Q", outputAndInput)
	put(t, c, h, "answered", 0)
	put(t, c, h, "not committed", mqi.MQPMO_SYNCPOINT)
	volatile := message("volatile")
	volatile.MD.Persistence = mqi.MQPER_NOT_PERSISTENT
	if _, err := c.Put(testContext(t), h, volatile, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	after := s.Crash(0) // all unsynced data is lost
	c = connectTo(t, startMemory(t, after))
	h = open(t, c, "Q", outputAndInput)
	wantGet(t, c, h, "answered", 0)
	wantEmpty(t, c, h)
}

// When the store fails, the current call, waiting calls and later calls all get an error. Err returns the
// cause.
func TestQueueManager_StoreFails_Ends(t *testing.T) {
	t.Parallel()
	s := newMemoryStore(t)
	q := startMemory(t, s)
	c, waiting := connectTo(t, q), connectTo(t, q)
	run(t, c, "DEFINE QLOCAL(Q)")
	h, hw := open(t, c, "Q", outputAndInput), open(t, waiting, "Q", mqi.MQOO_INPUT_SHARED)
	ended := make(chan error, 1)
	go func() {
		md := mqi.NewMD()
		md.MsgId = mqi.MsgId{1} // matches no message
		_, err := waiting.Get(testContext(t), hw, md, mqi.GMO{
			Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1,
			MatchOptions: mqi.MQMO_MATCH_MSG_ID,
		})
		ended <- err
	}()
	s.Fail(errors.New("the disk is gone"))
	_, err := c.Put(testContext(t), h, message("lost"), mqi.PMO{})
	if r := mqi.ReasonOf(err); r != mqi.MQRC_UNEXPECTED_ERROR && r != mqi.MQRC_CONNECTION_BROKEN {
		t.Errorf("the put gives %v", err)
	}
	if err := <-ended; !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
		t.Errorf("the waiting get gives %v", err)
	}
	<-q.Done()
	if err := q.Err(); err == nil || !strings.Contains(err.Error(), "the disk is gone") {
		t.Errorf("Err is %v", err)
	}
	if _, err := c.Put(testContext(t), h, message("x"), mqi.PMO{}); !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
		t.Errorf("a later put gives %v", err)
	}
	if _, err := q.Connect(testContext(t), api.Appl{Tag: "late"}); !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
		t.Errorf("a later connect gives %v", err)
	}
}

// Below the disk reserve, puts fail with 2056 and gets still work.
func TestQueueManager_LowSpace_RefusesPuts(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newMemoryStore(t)
	c := connectTo(t, startMemory(t, s))
	run(t, c, "DEFINE QLOCAL(Q)")
	h := open(t, c, "Q", outputAndInput)
	put(t, c, h, "before", 0)
	s.SetLow(true)
	eventually(t, "puts get 2056", func() bool {
		_, err := c.Put(testContext(t), h, message("x"), mqi.PMO{})
		return errors.Is(err, mqi.MQRC_Q_SPACE_NOT_AVAILABLE)
	})
	wantGet(t, c, h, "before", 0)
	s.SetLow(false)
	eventually(t, "puts are accepted again", func() bool {
		_, err := c.Put(testContext(t), h, message("x"), mqi.PMO{})
		return err == nil
	})
}

// Stop ends waiting calls and releases all resources, so the queue manager can be restarted at once.
func TestQueueManager_Stop_Restart(t *testing.T) {
	t.Parallel()
	q, folder := startFolder(t, testdir.Short(t))
	c := dialTo(t, folder)
	run(t, c, "DEFINE QLOCAL(Q)")
	h := open(t, c, "Q", outputAndInput)
	put(t, c, h, "kept", 0)
	put(t, c, h, "backed out", mqi.MQPMO_SYNCPOINT)
	var wg sync.WaitGroup
	md := mqi.NewMD()
	md.CorrelId = mqi.MsgId{1}
	for range 10 {
		wg.Go(func() {
			_, err := c.Get(testContext(t), h, md, mqi.GMO{
				Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MatchOptions: mqi.MQMO_MATCH_CORREL_ID, MaxLength: -1,
			})
			if !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
				t.Errorf("a waiting get gives %v", err)
			}
		})
	}
	if err := q.Stop(testContext(t)); err != nil {
		t.Fatal(err)
	}
	wg.Wait()
	if _, err := os.Lstat(SocketPath(folder)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the socket is still there: %v", err)
	}
	if _, err := Dial(testContext(t), folder, "QM1", api.Appl{Tag: "late"}); !errors.Is(err, mqi.MQRC_Q_MGR_NOT_AVAILABLE) {
		t.Errorf("a dial gives %v", err)
	}
	again := restartFolder(t, folder)
	if again.QMID() != q.QMID() {
		t.Errorf("QMID %s became %s", q.QMID(), again.QMID())
	}
	if info, err := Look(filepath.Dir(filepath.Dir(folder)), "QM1"); err != nil || info.Status != StatusRunning || info.PID != os.Getpid() {
		t.Errorf("Look returns %+v, %v", info, err)
	}
}

// A panic of the machine ends only this queue manager, and no part of the failed turn is stored.
func TestActor_Panic_EndsOnlyTheQueueManager(t *testing.T) {
	t.Parallel()
	s := newMemoryStore(t)
	var console bytes.Buffer
	q, err := assemble(testContext(t), Options{
		Name: "QM1", Store: s, Network: noNetwork{}, Logger: hclog.New(&hclog.LoggerOptions{Output: &console}),
	}.withDefaults())
	if err != nil {
		t.Fatal(err)
	}
	q.committer = store.NewCommitter(q.store, store.CommitterOptions{})
	q.actor.committer = q.committer
	go q.supervise()
	q.actor.runTurn(<-q.actor.free, func(fx *qmgr.Effects) {
		fx.Unit.SetRecord("half", []byte("a turn"))
		panic("a fault")
	})
	<-q.Done()
	if err := q.Err(); err == nil || !strings.HasSuffix(err.Error(), "fault in the queue manager: a fault") {
		t.Errorf("Err is %v, want one line", err)
	}
	if text := console.String(); !strings.Contains(text, "id=AMQ6118E") || !strings.Contains(text, "queuemanager_test.go") {
		t.Errorf("the log does not say where the fault is: %s", text)
	}
	c := countingVisitor{}
	if _, err := s.Reopen().Load(&c); err != nil || c.half {
		t.Errorf("half a turn was stored: %+v, %v", c, err)
	}
}

// A start on a port in use fails with a one-line error that names the address. A start on a folder in use fails
// with InUseError.
func TestStart_PortInUse_OneLine(t *testing.T) {
	t.Parallel()
	data := testdir.Short(t)
	_, folder := startFolder(t, data)
	if err := End(testContext(t), folder, "QM1", local.EndMode{}); err != nil {
		t.Fatal(err)
	}
	first, err := Start(testContext(t), Options{Name: "QM1", Folder: folder, Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	defer first.Stop(context.Background())
	s := newMemoryStore(t)
	_, err = Start(testContext(t), Options{Name: "QM1", Store: s, Listen: first.Addr()})
	if err == nil || !strings.Contains(err.Error(), first.Addr()) || strings.Contains(err.Error(), "\n") {
		t.Errorf("start on a port in use gives %v", err)
	}
	if _, err := Start(testContext(t), Options{Name: "QM1", Folder: folder}); err == nil {
		t.Error("a second start on the folder succeeded")
	} else if inUse := new(InUseError); !errors.As(err, &inUse) || inUse.PID != os.Getpid() {
		t.Errorf("a second start on the folder gives %v", err)
	}
}

// A store without the queue manager's own record must be refused, not started as an empty queue manager.
func TestStart_RecordsGone_Refused(t *testing.T) {
	t.Parallel()
	_, err := Start(testContext(t), Options{Name: "QM1", Store: store.NewMemory(), Network: noNetwork{}})
	if err == nil || !strings.Contains(err.Error(), "damaged") || strings.Contains(err.Error(), "\n") {
		t.Errorf("start on an empty store gives %v", err)
	}
}

// initStore refuses a store that already has a queue manager, and leaves its records in place.
func TestInitStore_NotEmpty_Refused(t *testing.T) {
	t.Parallel()
	s := newMemoryStore(t)
	if err := initStore(s, "QM1"); err == nil {
		t.Error("a store with a queue manager was initialized again")
	}
	var v countingVisitor
	if _, err := s.Reopen().Load(&v); err != nil || v.records == 0 || v.messages != 0 {
		t.Errorf("%d records, %d messages, %v", v.records, v.messages, err)
	}
}

type countingVisitor struct {
	records, messages int
	half              bool
}

func (c *countingVisitor) Record(key string, _ []byte) error {
	c.records++
	c.half = c.half || key == "half"
	return nil
}

func (c *countingVisitor) Message(uint32, uint64, []byte) (store.BodyID, error) {
	c.messages++
	return 0, nil
}

// A queue manager works in a folder whose path exceeds the length limit of a socket address.
func TestQueueManager_LongPath(t *testing.T) {
	t.Parallel()
	data := filepath.Join(testdir.Short(t), strings.Repeat("long", 40), strings.Repeat("path", 10))
	_, folder := startFolder(t, data)
	c := dialTo(t, folder)
	run(t, c, "DEFINE QLOCAL(Q)")
	put(t, c, open(t, c, "Q", mqi.MQOO_OUTPUT), "x", 0)
	if err := End(testContext(t), folder, "QM1", local.EndMode{}); err != nil {
		t.Fatal(err)
	}
	if err := Delete(data, "QM1"); err != nil {
		t.Fatal(err)
	}
	if list, err := List(data); err != nil || len(list) != 0 {
		t.Errorf("after the deletion there are %v, %v", list, err)
	}
	left, err := os.ReadDir(qmgrsDir(data))
	if err != nil || len(left) != 0 {
		t.Errorf("the deletion left %v, %v", left, err)
	}
}

// A refused command is reported with its file and line, and the other commands still run. If a file cannot be
// read, nothing is created.
func TestCreate_RefusedCommand_RunsTheOthers(t *testing.T) {
	t.Parallel()
	data := testdir.Short(t)
	file := filepath.Join(data, "x.mqsc")
	if err := os.WriteFile(file, []byte("DEFINE QLOCAL(A)\n\nDEFINE QLOCAL(A)\nDEFINE QLOCAL(+WHERE+)\nDEFINE TOPIC(T)\nDEFINE QLOCAL(C\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := Create(testContext(t), CreateOptions{Data: data, Name: "QM1", MQSC: []string{filepath.Join(data, "none")}}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file gives %v", err)
	}
	if left, err := os.ReadDir(qmgrsDir(data)); !errors.Is(err, fs.ErrNotExist) && (err != nil || len(left) != 0) {
		t.Errorf("it left %v, %v", left, err)
	}
	err := Create(testContext(t), CreateOptions{Data: data, Name: "QM1", MQSC: []string{file}, Inserts: map[string]string{"WHERE": "B"}})
	var script *ScriptError
	if !errors.As(err, &script) || script.Line != 3 || script.File != file {
		t.Errorf("create gives %v", err)
	}
	var refused, remarks []int
	err = Create(testContext(t), CreateOptions{
		Data: data, Name: "QM3", MQSC: []string{file}, Inserts: map[string]string{"WHERE": "B"}, Commands: []string{"ALTER QMGR DESCR('first')"},
		Refused: func(e *ScriptError) { refused = append(refused, e.Line) }, Remark: func(e *ScriptError) { remarks = append(remarks, e.Line) },
	})
	if err != nil || !slices.Equal(refused, []int{3, 6}) || !slices.Equal(remarks, []int{5}) {
		t.Errorf("refused at lines %v, remarks at %v, %v", refused, remarks, err)
	}
	folder, err := Folder(data, "QM3")
	if err != nil {
		t.Fatal(err)
	}
	q, err := Start(testContext(t), Options{Name: "QM3", Folder: folder, Listen: NoListener})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(context.Background()) })
	c := connectTo(t, q)
	if res := command(t, c, "DISPLAY QLOCAL(B)"); res.Failed {
		t.Errorf("after a refused command: %v", res)
	}
	if got := value(t, c, "DISPLAY QMGR DESCR", "DESCR"); got != "first" {
		t.Errorf("DESCR(%s)", got)
	}
	if err := Create(testContext(t), CreateOptions{Data: data, Name: "QM1"}); !errors.Is(err, ErrExists) {
		t.Errorf("a second creation gives %v", err)
	}
	if _, err := Look(data, "QM2"); !errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR) {
		t.Errorf("Look of an unknown name gives %v", err)
	}
}
