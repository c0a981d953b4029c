package mqengine

import (
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/internal/util/descriptors"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// useUpDescriptors lowers the limit of the process, and opens files until clients have no room.
func useUpDescriptors(t *testing.T) {
	var before syscall.Rlimit
	if err := errors.Join(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before), syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 1024, Max: before.Max})); err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { _ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &before) })
	for full := 0; full < 8; { // a few more than that, because the store may close a file meanwhile
		f, err := os.Open(os.DevNull)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		if raw, err := f.SyscallConn(); err != nil || descriptors.Client.Check(raw) != nil {
			full++
		}
	}
}

func TestDescriptors_ClientsLeaveRoomForTheAdministrator(t *testing.T) {
	q, folder := startFolder(t, testdir.Short(t))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error)
	go func() { served <- q.ServeAMQP(t.Context(), l, AMQPOptions{}) }()
	defer func() { l.Close(); <-served }()
	useUpDescriptors(t)

	if _, err := Dial(testContext(t), folder, "QM1", api.Appl{Tag: "shop"}); !errors.Is(err, mqi.MQRC_MAX_CONNS_LIMIT_REACHED) || !strings.Contains(err.Error(), "only 1024 files") {
		t.Errorf("an application gets %v", err)
	}
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	_, _ = io.ReadAll(client) // until the listener closes it
	eventually(t, "the refusal is shown", func() bool { return strings.Contains(q.refusedLogin(), "only 1024 files") })
	admin, err := Dial(testContext(t), folder, "QM1", api.Appl{Tag: "runmqsc"})
	if err != nil {
		t.Fatal(err)
	}
	run(t, admin, "DEFINE QLOCAL(Q)")
	if err := admin.Disconnect(testContext(t)); err != nil {
		t.Error(err)
	}
}
