package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
)

func TestEngineRoom(t *testing.T) {
	t.Parallel()
	for want, reserve := range map[string]int64{"disk-full": 1 << 60, "memory-full": -1} {
		data := t.TempDir()
		commands := []string{"DEFINE QLOCAL(Q)", "ALTER QMGR CUSTOM('NPMEMORY(1)')"}
		if err := mqengine.Create(t.Context(), mqengine.CreateOptions{Data: data, Name: "QM1", Commands: commands}); err != nil {
			t.Fatal(err)
		}
		folder, _ := mqengine.Folder(data, "QM1") // Create has checked the name
		qm, err := mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Folder: folder, Reserve: reserve})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = qm.Close() })
		conn := backendtest.ConnectApp(t, qm, "")
		link := backendtest.ConnectOnce(t, func(context.Context) (backend.Conn, error) { return conn, nil })
		warnings := func() string {
			var codes []string
			new(engineRoom).warn(t.Context(), link, time.Now(), func(code, _, format string, args ...any) {
				codes = append(codes, code)
				if text := fmt.Sprintf(format, args...); code == "memory-full" && !strings.Contains(text, "queue Q uses") {
					t.Errorf("the warning lacks the queue: %s", text)
				}
			})
			return strings.Join(codes, " ")
		}
		if want == "memory-full" {
			if got := warnings(); got != "" {
				t.Errorf("an empty queue manager has %s", got)
			}
			if err := qm.Put(t.Context(), "Q", make([]byte, 1_000_000)); err != nil {
				t.Fatal(err)
			}
		}
		backendtest.Eventually(t, want, func() bool { return warnings() == want })
	}
}

// syncTimeConn answers DISPLAY QMSTATUS after a delay. Its SYNCTIME is absent if blank, as in release 0.9.0.
type syncTimeConn struct {
	backendtest.StubConn
	syncTime, release string
	delay             time.Duration
	err               error
}

func (*syncTimeConn) QMgr() (name, qmid string) { return "QM1", "" }

func (c *syncTimeConn) Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	if !cmd.All {
		return mqsc.Result{}, errors.New("an older member refuses an attribute that it lacks")
	}
	select {
	case <-ctx.Done():
		return mqsc.Result{}, ctx.Err()
	case <-time.After(c.delay):
	}
	fields := []mqsc.Field{{Key: "QMNAME", Values: []string{"QM1"}}, {Key: "INSTDESC", Values: []string{api.ReleasePrefix + cmp.Or(c.release, api.Release)}}}
	if c.syncTime != "" {
		fields = append(fields, mqsc.Field{Key: "SYNCTIME", Values: []string{c.syncTime}})
	}
	return mqsc.Result{Responses: []mqsc.Response{{Fields: fields}}}, c.err
}

func TestEngineRoom_SlowDiskAndOlderRelease(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		conn, room := &syncTimeConn{}, &engineRoom{}
		link := backendtest.ConnectOnce(t, func(context.Context) (backend.Conn, error) { return conn, nil })
		for _, step := range []struct {
			syncTime, release string
			delay             time.Duration
			err               error
			want              string
		}{
			{syncTime: ""},
			{syncTime: "199"},
			{syncTime: "200", want: "disk-slow"},
			{delay: time.Hour, want: "disk-slow"},
			{err: errors.New("the queue manager has ended")},
			{delay: time.Hour},
			{syncTime: "7000", delay: 14 * time.Second, want: "disk-slow"},
			{syncTime: "3"},
			{release: "0.1.0", want: "older-release"},
		} {
			conn.syncTime = step.syncTime
			conn.release = step.release
			conn.delay = step.delay
			conn.err = step.err
			got := ""
			room.warn(t.Context(), link, time.Now(), func(code, _, _ string, _ ...any) { got += code })
			if got != step.want {
				t.Errorf("%+v gives the warning %q", step, got)
			}
			time.Sleep(channelQueryInterval)
		}
	})
}
