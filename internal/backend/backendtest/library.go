package backendtest

import (
	"context"
	"runtime/debug"
	"testing"

	"github.com/situationd/situationd/ibmmq"
	library "github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/api"
)

// StandIn builds a fake of IBM's MQI library, and the helper process that loads it.
var StandIn mqitest.Build

// Main runs the tests of a package that uses StandIn, and removes its files afterwards.
func Main(m *testing.M) {
	debug.SetGCPercent(400) // the heap is small, so at the default setting GC takes much of the run time
	defer StandIn.Remove()
	m.Run()
}

// UseLibrary connects the daemon of a pair through the stand-in for IBM's library.
func (p *Pair) UseLibrary(t testing.TB, environ ...string) *Pair {
	t.Helper()
	o := library.Options{QMgr: "QM2", Library: StandIn.Library(t), Helper: StandIn.Helper(t), Appl: api.Appl{Tag: "situationd-" + Token[:4], Owner: Token}}
	o.Environ = mqitest.Environ(p.Data, environ...)
	p.Link = NewLink(t, func(ctx context.Context) (backend.Conn, error) {
		run, err := library.Open(ctx, o)
		if err != nil {
			return nil, err
		}
		return ibmmq.Open(ctx, run, ibmmq.Options{QMgr: "QM2", Owner: Token, Tag: o.Appl.Tag, Here: true})
	})
	return p
}
