//go:build !s390x

package main

import (
	"testing"

	"github.com/ebitengine/purego"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// failingConnection returns a connection to a fake library in which one verb fails and the others do nothing.
// It is needed because the C stand-in cannot make the property calls fail. calls counts the calls by verb.
func failingConnection(failing verb, code mqi.CompCode) (c *connection, calls *[verbs]int) {
	l, calls := &library{watch: new(watchdog)}, new([verbs]int)
	function := purego.NewCallback(func() uintptr {
		v := l.watch.verb
		calls[v]++
		switch v {
		case failing:
			l.out.compCode, l.out.reason = int32(code), int32(mqi.MQRC_RESOURCE_PROBLEM)
		case mqinqmp:
			l.out.compCode, l.out.reason = int32(mqi.MQCC_FAILED), int32(mqi.MQRC_PROPERTY_NOT_AVAILABLE)
		default:
			l.out.compCode, l.out.reason = int32(mqi.MQCC_OK), 0
		}
		return 0
	})
	for v := range verbs {
		l.functions[v] = function
	}
	return &connection{lib: l, memory: new(memory)}, calls
}

// A message is never put without its properties, and its message handle is deleted after a put.
func TestPut_CallFails_ReasonIsReturned(t *testing.T) {
	t.Parallel()
	for failing, puts := range map[verb]int{mqcrtmh: 0, mqsetmp: 0, mqput: 1, mqdltmh: 1} {
		c, calls := failingConnection(failing, mqi.MQCC_FAILED)
		_, err := c.put(&api.PutReq{Handle: 1, Props: []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}}}, nil)
		if mqi.ReasonOf(err) != mqi.MQRC_RESOURCE_PROBLEM || calls[mqput] != puts || calls[mqdltmh] < puts {
			t.Errorf("%v fails: %v, after %d puts and %d deleted handles", failing, err, calls[mqput], calls[mqdltmh])
		}
	}
}

// A failed get returns no result. A get with a warning returns both the result and the reason.
func TestGet_CallFails_ReasonIsReturned(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		failing verb
		code    mqi.CompCode
	}{{mqget, mqi.MQCC_FAILED}, {mqinqmp, mqi.MQCC_FAILED}, {mqget, mqi.MQCC_WARNING}} {
		c, _ := failingConnection(tt.failing, tt.code)
		res, _, err := c.get(&api.GetReq{Handle: 1}, 0)
		if mqi.ReasonOf(err) != mqi.MQRC_RESOURCE_PROBLEM || (res != nil) != (tt.code == mqi.MQCC_WARNING) {
			t.Errorf("%v ends with %v: %+v, %v", tt.failing, tt.code, res, err)
		}
	}
}

func TestIdentify_CallFails_ReasonIsReturned(t *testing.T) {
	t.Parallel()
	for _, failing := range []verb{mqopen, mqinq, mqclose, mqcrtmh} {
		c, _ := failingConnection(failing, mqi.MQCC_FAILED)
		if err := c.identify(); mqi.ReasonOf(err) != mqi.MQRC_RESOURCE_PROBLEM {
			t.Errorf("%v fails: %v", failing, err)
		}
	}
}
