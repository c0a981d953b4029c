package backend

import (
	"context"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// fakeIBM fakes IBM MQ as seen through its MQI library. It has the clustered alias PAY for the local queue
// BASE. It implements Runner and Carrier, and is not safe for concurrent use.
type fakeIBM struct {
	// objects maps the prefix of a command, without quotes, to the fields of its answer.
	objects map[string]string
	// failing is the prefix of the commands, or the name of the method, that must return err.
	failing string
	err     error
	refusal string // the answer to failing commands if err is nil

	beforeRun    func() // may change objects
	protected    string // the queue with a security policy
	units        []api.TransferReq
	disconnected int
}

const fakeConnID = "3C0A1B6520000101"

func newFakeIBM(t *testing.T) (*fakeIBM, *Link) {
	t.Helper()
	f := &fakeIBM{objects: map[string]string{
		"DISPLAY QMGR":               "QMNAME(QM2) QMID(QM2_1) CLWLUSEQ(ANY)",
		"DISPLAY QLOCAL(BASE)":       "QUEUE(BASE) TYPE(QLOCAL) CURDEPTH(17) IPPROCS(1) GET(DISABLED) DEFBIND(OPEN) CLWLUSEQ(QMGR)",
		"DISPLAY QALIAS(PAY)":        "QUEUE(PAY) TYPE(QALIAS) TARGET(BASE) CLUSTER(C1) PUT(ENABLED) GET(ENABLED) DEFBIND(NOTFIXED)",
		"DISPLAY QCLUSTER(PAY)":      "QUEUE(PAY) CLUSTER(C1) CLUSQMGR(QM3) QMID(QM3_1) CLUSQT(QALIAS) PUT(ENABLED)",
		"DISPLAY CONN(*)":            "CONN(" + fakeConnID + ") OBJNAME(BASE) OPENOPTS(MQOO_INPUT_SHARED)",
		"DISPLAY CONN(" + fakeConnID: "APPLTAG(billing) UOWSTATE(ACTIVE) UOWSTDA(2026-03-14) UOWSTTI(20.00.00)",
	}}
	link := NewLink(LinkOptions{Logger: hclog.NewNullLogger(), Dial: func(ctx context.Context) (Conn, error) {
		return ibmmq.Open(ctx, f, ibmmq.Options{Here: true})
	}})
	if _, _, err := link.acquire(t.Context()); err != nil {
		t.Fatal(err)
	}
	return f, link
}

var aliasOrder = actions.Order{Queue: "PAY", Base: "BASE", Type: "QALIAS", Address: true}

func aliasQueue(t *testing.T, m *Mover) moveSource {
	t.Helper()
	q, err := m.openSource(aliasOrder)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

func (f *fakeIBM) fails(what string) bool {
	return f.failing != "" && strings.HasPrefix(what, f.failing)
}

func (f *fakeIBM) Run(_ context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	if f.beforeRun != nil {
		f.beforeRun()
	}
	results := make([]mqsc.Result, len(cmds))
	for i, cmd := range cmds {
		text := strings.ReplaceAll(cmd.Text, "'", "")
		switch {
		case f.fails(text) && f.err != nil:
			return nil, f.err
		case f.fails(text):
			results[i] = mqsc.Result{Failed: true, Responses: mqsc.ParseResponses(f.refusal)}
		case cmd.Verb == "DISPLAY":
			results[i] = f.display(text)
		}
	}
	return results, nil
}

func (f *fakeIBM) display(text string) mqsc.Result {
	for command, fields := range f.objects {
		if strings.HasPrefix(text, command) {
			return mqsc.Result{Responses: mqsc.ParseResponses("AMQ8409I: Details.\n   " + strings.ReplaceAll(fields, " ", "\n   "))}
		}
	}
	return mqsc.Result{Failed: true, Responses: mqsc.ParseResponses("AMQ8147E: IBM MQ object not found.")}
}

func (f *fakeIBM) Close(context.Context) error { return nil }

func (f *fakeIBM) Lock(context.Context, string) (bool, error) {
	if f.fails("Lock") {
		return false, f.err
	}
	return true, nil
}

func (f *fakeIBM) Protected(_ context.Context, queue string) (bool, error) {
	if f.fails("Protected") {
		return false, f.err
	}
	return queue == f.protected, nil
}

func (f *fakeIBM) Carrier(context.Context) (ibmmq.Carrier, error) {
	if f.fails("Carrier") {
		return nil, f.err
	}
	return f, nil
}

func (f *fakeIBM) Transfer(_ context.Context, req api.TransferReq) (*api.TransferResult, error) {
	if f.fails("Transfer") {
		return nil, f.err
	}
	f.units = append(f.units, req)
	return &api.TransferResult{Moved: []api.Moved{{QMgr: "QM3"}}}, nil
}

func (f *fakeIBM) Disconnect(context.Context) error {
	f.disconnected++
	return nil
}
