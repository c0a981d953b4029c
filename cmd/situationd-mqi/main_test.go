//go:build !s390x

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/ibmmq/mqi/bridge"
	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/local"
)

var built mqitest.Build

// faultEnv makes the test binary run connectAndFault instead of the tests.
const faultEnv = "SITUATIOND_MQI_FAULT"

func TestMain(m *testing.M) {
	if how := os.Getenv(faultEnv); how != "" {
		if err := connectAndFault(how); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	code := m.Run()
	built.Remove()
	os.Exit(code)
}

// connectAndFault recovers from a nil dereference while the library's signal handlers are installed.
func connectAndFault(how string) error {
	runtime.LockOSThread()
	lib, err := load(os.Getenv("LIBRARY"), newWatchdog(time.Minute, func(verb) {}))
	if err != nil {
		return err
	}
	c, err := connect(lib, &bridge.Setup{}, &local.Hello{QMgr: "QM1", Tag: "test"})
	if err != nil {
		return err
	}
	if how == "unfixed" {
		if err := clearSignalStack(); err != nil {
			return err
		}
	}
	func() {
		defer func() { fmt.Fprintln(os.Stdout, "recovered:", recover()) }()
		var p *mqmd
		fmt.Fprintln(os.Stdout, p.version)
	}()
	return c.disconnect()
}

// clearSignalStack undoes fixSignalStack.
func clearSignalStack() error {
	var a sigaction
	if err := rtSigaction(syscall.SIGSEGV, nil, &a); err != nil {
		return err
	}
	a.flags &^= saOnStack
	return rtSigaction(syscall.SIGSEGV, &a, nil)
}

// The library may install signal handlers without SA_ONSTACK. The program must still be able to recover from
// a nil dereference.
func TestConnect_SignalHandlers_OnStack(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	library, data := built.Library(t), t.TempDir()
	if err := mqengine.Create(t.Context(), mqengine.CreateOptions{Data: data, Name: "QM1"}); err != nil {
		t.Fatal(err)
	}
	folder, err := mqengine.Folder(data, "QM1")
	if err != nil {
		t.Fatal(err)
	}
	q, err := mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Folder: folder})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(context.Background()) })
	for _, tt := range []struct {
		handlers, how, want string
	}{
		{"onstack", "fixed", "recovered: runtime error: invalid memory address"},
		{"plain", "fixed", "recovered: runtime error: invalid memory address"},
		{"plain", "unfixed", "non-Go code set up signal handler without SA_ONSTACK flag"},
	} {
		cmd := exec.Command(os.Args[0])
		cmd.Env = mqitest.Environ(data, faultEnv+"="+tt.how, "LIBRARY="+library, "MQSTANDIN_SIGNALS="+tt.handlers)
		out, _ := cmd.CombinedOutput() // the last case is expected to crash
		if !strings.Contains(string(out), tt.want) {
			t.Errorf("handlers %s, %s: %.500s", tt.handlers, tt.how, out)
		}
	}
}
