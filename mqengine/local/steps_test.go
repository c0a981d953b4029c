package local

import (
	"reflect"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
)

// An older helper would end the connection, without a reason that a user can act on.
func TestSend_StepsAreRefusedForAnOlderHelper(t *testing.T) {
	t.Parallel()
	p := &SocketPort{features: AllFeatures &^ FeatureSteps}
	p.bufs.New = func() any { return new([]byte) }
	if err := p.send(1, api.TransferReq{Step: api.TransferPrepare}, nil); err == nil || !strings.Contains(err.Error(), "from the same release") {
		t.Errorf("got %v", err)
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

// An older queue manager or helper would end the connection at the first byte that it does not know.
func TestWithoutBacklog_EncodesAsBefore(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]api.Request{
		{api.MoveReq{From: "Q", KeepBackedOut: true, BesideReaders: true}, api.MoveReq{From: "Q"}},
		{api.TransferReq{From: "Q", KeepBackedOut: true, BesideReaders: true, ListUndone: true, OwnBackouts: make([]api.MoveKey, 1)}, api.TransferReq{From: "Q"}},
	} {
		if got := withoutBacklog(pair[0]); !reflect.DeepEqual(got, pair[1]) {
			t.Errorf("%+v", got)
		}
	}
}

func TestWithoutRelease_KeepsBackedOutMessages(t *testing.T) {
	t.Parallel()
	release := make([]api.MoveKey, 1)
	for _, pair := range [][2]api.Request{
		{api.MoveReq{KeepBackedOut: true, ListKept: true, Release: release}, api.MoveReq{KeepBackedOut: true}},
		{api.TransferReq{KeepBackedOut: true, ListKept: true, Release: release, GetLog: "gets"}, api.TransferReq{KeepBackedOut: true}},
	} {
		if got := withoutRelease(pair[0]); !reflect.DeepEqual(got, pair[1]) {
			t.Errorf("%+v", got)
		}
	}
}

func TestOlderSide_KnowsNoFailedMessages(t *testing.T) {
	t.Parallel()
	const older = FeatureReturns - 1
	onlyFailed, all := api.MoveReq{ListKept: true, NoSuspects: true}, api.MoveReq{ListKept: true}
	if canRelease(onlyFailed, older) || !canRelease(onlyFailed, AllFeatures) || !canRelease(all, older) {
		t.Error("an older queue manager would list its suspects as failed messages")
	}
	if tail := encodeMoveTail(&api.MoveResult{KeptFailed: 1}, older); tail != nil {
		t.Errorf("an older client gets %x", tail)
	}
}
