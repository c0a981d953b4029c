package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/situations"
)

var (
	_ situations.StateStore = (*DB)(nil)
	_ situations.Sink       = (*Engine)(nil)
	_ Store                 = (*DB)(nil)
	_ notify.Store          = (*DB)(nil)
	_ Programs              = (*program.Runner)(nil)
	_ Recorder              = (*journal.Journal)(nil)
)

func openTestDB(t *testing.T, path string) *DB {
	t.Helper()
	db, err := OpenDB(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func storedIntentNamed(id string, at time.Time) situations.Intent {
	return situations.Intent{
		ID: id, Key: situations.Key{Situation: "S", QMgr: "QM2", Queue: "DCQ1"}, Edge: situations.EdgeOpen, At: at,
		Interval: time.Second,
		Actions: []situations.Action{
			{Verb: situations.VerbPut, Value: disabled, Claim: true, ClaimName: "Q"},
			{Verb: situations.VerbExec, Args: []string{"/opt/fix", "${QUEUE}"}, Timeout: time.Minute},
		},
		Row: situations.Row{Queue: "DCQ1", Clusters: []string{"C1"}, Env: situations.Attributes{QUEUE: "DCQ1", CURDEPTH: 7}},
	}
}
