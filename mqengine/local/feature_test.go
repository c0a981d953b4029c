package local

import (
	"errors"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// The port has no link, so the test also fails if anything is sent.
func TestSend_ChangeLogWithoutFeature_RefusedByClient(t *testing.T) {
	t.Parallel()
	var p SocketPort
	err := p.send(1, api.CommandReq{Command: &mqsc.Command{Verb: "DISPLAY", Noun: "CLUSLOG", Name: "*"}}, nil)
	if !errors.Is(err, mqi.MQRC_FUNCTION_NOT_SUPPORTED) {
		t.Errorf("got %v", err)
	}
}
