package mqi

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/mqi/bridge"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
)

func replyQueues(t *testing.T, app local.Conn) []map[string]string {
	t.Helper()
	result, err := app.Command(t.Context(), commands(t, "DISPLAY QLOCAL("+bridge.ReplyQueues+") DEFTYPE IPPROCS")[0])
	if err != nil {
		t.Fatal(err)
	}
	return ibmmq.Rows(result)
}

// A permanent reply queue is deleted when its connection closes or, after a crash, by the next connection.
func TestRunner_PermanentModel_LeavesNoQueue(t *testing.T) {
	t.Parallel()
	data := startQMgr(t)
	app, o := dialEmbedded(t, data), options(t, data)
	conntest.Command(t, app, "DEFINE QMODEL(SITE.MODEL) DEFTYPE(PERMDYN)")
	o.ModelQueue = "SITE.MODEL"
	killed, other, next := openRunner(t, o), openRunner(t, o), openRunner(t, o)
	killed.conn.helperPort.(*helperPort).helper.kill()
	waitFor(t, "the killed helper has left its queue", func() bool {
		rows := replyQueues(t, app)
		return len(rows) == 3 && rows[0]["DEFTYPE"] == "PERMDYN" && rows[0]["IPPROCS"]+rows[1]["IPPROCS"]+rows[2]["IPPROCS"] != "111"
	})
	for _, r := range []*Runner{next, other} {
		if _, err := r.Run(t.Context(), commands(t, "DISPLAY QMGR")); err != nil {
			t.Fatal(err)
		}
		if rows := replyQueues(t, app); len(rows) != 2 {
			t.Errorf("reply queues of two connections: %v", rows)
		}
	}
	if err := errors.Join(next.Close(t.Context()), other.conn.helperPort.(*helperPort).Close()); err != nil { // the second call simulates a daemon that dies
		t.Error(err)
	}
	waitFor(t, "no queue is left", func() bool { return len(replyQueues(t, app)) == 0 })
}

func TestOpen_ModelIsALocalQueue_KeepsItsMessages(t *testing.T) {
	t.Parallel()
	o := options(t, startQMgr(t))
	o.ModelQueue = "SYSTEM.DEFAULT.LOCAL.QUEUE"
	if _, err := Open(t.Context(), o); err == nil || !strings.Contains(err.Error(), "must name a model queue") {
		t.Error(err)
	}
}

func TestDisconnect_Refused_IsAnError(t *testing.T) {
	t.Parallel()
	c := dialMQI(t, options(t, startQMgr(t), "MQSTANDIN_FAULTS="+faults(t, "MQDISC", "2102")))
	if err := c.Disconnect(t.Context()); mqi.ReasonOf(err) != mqi.MQRC_RESOURCE_PROBLEM {
		t.Error(err)
	}
}

// The helper's working directory differs from its caller's.
func TestDial_RelativePaths_AreFound(t *testing.T) {
	t.Parallel()
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	o := options(t, startQMgr(t))
	o.CCDT, o.KeyRepository = "doc.go", "doc.go" // the stand-in only checks that the files exist
	if o.Helper, err = filepath.Rel(here, o.Helper); err != nil {
		t.Fatal(err)
	}
	dialMQI(t, o)
}

// The password may change while the first connection is open.
func TestRunner_CarrierRefused_IsNotTriedAgainAtOnce(t *testing.T) {
	t.Parallel()
	o := options(t, startQMgr(t), "MQSTANDIN_USER=sitd:secret")
	o.User, o.PasswordFile = "sitd", write(t, filepath.Join(t.TempDir(), "password"), "secret")
	r := openRunner(t, o)
	write(t, o.PasswordFile, "wrong")
	if _, err := r.Carrier(t.Context()); !errors.Is(err, ibmmq.ErrLoginPaused) || ibmmq.ConnectionLost(err) {
		t.Error(err)
	}
}

// Samples are complete for every kind of queue manager and channel that the stand-in simulates.
func TestSample_OtherPlatformsAndChannels(t *testing.T) {
	t.Parallel()
	data := startQMgr(t)
	app := dialEmbedded(t, data)
	conntest.Command(t, app, "DEFINE QLOCAL(APP.A)")
	conntest.Command(t, app, "DEFINE QLOCAL(APP.B)")
	conntest.Command(t, app, "ALTER QLOCAL("+commandQueue+") DEFPRESP(ASYNC)")
	for _, environ := range []string{"MQSTANDIN_ZOS=1", "MQSTANDIN_MAXMSGL=20000", "MQSTANDIN_CCSID=500"} {
		o := options(t, data, environ)
		o.Channel, o.Host = "SITD.SVRCONN", "127.0.0.1(1414)"
		r := openRunner(t, o)
		conn, err := ibmmq.Open(t.Context(), r, ibmmq.Options{})
		if err != nil {
			t.Fatal(environ, err)
		}
		s, err := conn.Sample(t.Context(), ibmmq.Need{Queues: []string{"APP.*"}, Status: true, Handles: true, Cluster: true})
		if err != nil || len(s.Queues) != 2 || !s.Complete || len(s.Problems) > 0 {
			t.Errorf("%s: %+v, %v", environ, s, err)
		}
		zos := conn.About().Platform == "MVS"
		result, err := conn.Send(t.Context(), "ALTER", "QLOCAL", "ALTER QLOCAL(APP.A) DESCR(x)")
		if err != nil || zos != strings.Contains(environ, "ZOS") || zos != result.Failed || zos != strings.Contains(ibmmq.Text(result), "z/OS") {
			t.Errorf("%s: a change on %s returned %+v, %v", environ, conn.About().Platform, result, err)
		}
		stamp, _ := r.Stamp()
		if at, err := time.ParseInLocation("2006-01-02 15.04.05", stamp.Date+" "+stamp.Time, time.Local); err != nil || at.Sub(stamp.At).Abs() > time.Minute {
			t.Errorf("%s: the reply queue was created at %+v", environ, stamp)
		}
	}
}
