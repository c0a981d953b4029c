package local

import (
	"errors"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// The port has no link, so the test also fails if anything is sent.
func TestSend_RefusesAnOlderQueueManager(t *testing.T) {
	t.Parallel()
	const release11 = 1<<15 - 1
	p := &SocketPort{features: release11, calls: NewCalls()}
	p.bufs.New = func() any { return new([]byte) }
	_, err := p.SampleSince(t.Context(), 0)
	errs := []error{err}
	for _, req := range []api.Request{api.InstancesReq{}, api.MoveReq{}, api.TransferReq{}, api.ReadersReq{}} {
		errs = append(errs, p.send(1, req, nil))
	}
	for i, err := range errs {
		if !errors.Is(err, mqi.MQRC_FUNCTION_NOT_SUPPORTED) || !strings.Contains(err.Error(), "restart it with this release") {
			t.Errorf("call %d: %v", i, err)
		}
	}
}

func TestSend_RefusesAMoveThatWouldTakeTooMuch(t *testing.T) {
	t.Parallel()
	p := &SocketPort{features: baseFeatures}
	if err := p.send(1, api.MoveReq{KeepNonpersistent: true}, nil); !errors.Is(err, mqi.MQRC_FUNCTION_NOT_SUPPORTED) {
		t.Errorf("got %v", err)
	}
}

func TestSend_RefusesACommandThatTheLastReleaseCannotParse(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"DISPLAY QSTATUS(Q) UOWAGE", "DISPLAY CONN(*) WHERE(UOWLOGDA NE ' ')"} {
		cmd, err := mqsc.ParseCommand(text)
		if err == nil {
			err = (&SocketPort{features: baseFeatures}).send(1, api.CommandReq{Command: cmd}, nil)
		}
		if !errors.Is(err, mqi.MQRC_FUNCTION_NOT_SUPPORTED) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAllows_EveryCallOfTheLastRelease(t *testing.T) {
	t.Parallel()
	const release12 Feature = 1<<16 - 1
	for k := KindHello; k <= KindReaders; k++ {
		if !release12.Allows(k) {
			t.Errorf("the kind %d is refused", k)
		}
	}
	for _, k := range []Kind{KindPut, KindGet, KindCommand, KindEnd} {
		if !Feature(0).Allows(k) {
			t.Errorf("the kind %d needs a feature", k)
		}
	}
}

func TestHandshake_CarriesEveryFeature(t *testing.T) {
	t.Parallel()
	hello, err := DecodeHello((&Hello{Features: AllFeatures}).Encode())
	if err != nil || hello.Features != AllFeatures {
		t.Errorf("hello: %b, %v", hello.Features, err)
	}
	welcome, err := DecodeWelcome((&Welcome{Features: AllFeatures}).Encode())
	if err != nil || welcome.Features != AllFeatures {
		t.Errorf("welcome: %b, %v", welcome.Features, err)
	}
}
