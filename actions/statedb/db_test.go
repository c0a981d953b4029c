package statedb

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const (
	queueName = "DCQ1"
	attrPut   = sample.AttrPut
	attrRank  = sample.AttrRank
	enabled   = sample.Enabled
	disabled  = sample.Disabled
)

var localQueue = decide.Target{QMgr: "QM2", Queue: queueName}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openTestDB(t *testing.T, path string) *DB {
	t.Helper()
	db, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func storedIntentNamed(id string, at time.Time) rule.Intent {
	return rule.Intent{
		ID: id, Key: rule.Key{Situation: "S", QMgr: "QM2", Queue: "DCQ1"}, Edge: rule.EdgeOpen, At: at,
		Interval: time.Second,
		Actions: []rule.Action{
			{Verb: sample.VerbPut, Value: disabled, Claim: true, ClaimName: "Q"},
			{Verb: sample.VerbExec, Args: []string{"/opt/fix", "${QUEUE}"}, Timeout: time.Minute},
		},
		Row: sample.Row{Queue: "DCQ1", Clusters: []string{"C1"}, Env: sample.Attributes{QUEUE: "DCQ1", CURDEPTH: 7}},
	}
}

func TestStateSurvivesReopening(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "state.db")
	db := openTestDB(t, path)
	at := time.Date(2026, 11, 30, 10, 0, 0, 5, time.UTC)
	key := rule.Key{Situation: "S", QMgr: "QM2", Queue: "DCQ1"}
	other := rule.Key{Situation: "S", QMgr: "QM2", Queue: "DCQ2"}
	// The IDs sort in another order than the intents are stored.
	one, two := storedIntentNamed("z1", at), storedIntentNamed("a2", at)
	must(t, db.Commit(t.Context(), []situations.ItemChange{{Key: key, Data: []byte("x")}, {Key: other, Data: []byte("y")}}, []rule.Intent{one}))
	must(t, db.Commit(t.Context(), []situations.ItemChange{{Key: other}}, []rule.Intent{two, storedIntentNamed("m3", at)}))
	progress := Progress{
		Next: 1, Attempt: 2, Tries: 1, Moved: 9, Flight: &Flight{At: at, Index: 1, Kind: decide.KindLowering, Program: &program.Process{PID: 7, Started: 8}},
		Lowered: []Lowered{{Action: 0, Changes: []decide.Change{{Attr: attrPut, Before: enabled, After: disabled}}, At: at}},
	}
	claim := decide.Claim{Target: localQueue, Attr: attrPut, Baseline: enabled, Set: disabled, Holders: []decide.Holder{{Owner: "Q", Value: disabled, Since: at}}}
	lost := decide.Claim{Target: localQueue, Attr: attrRank, Baseline: "1"}
	must(t, db.SaveActions(Update{
		Progress: map[string]Progress{"z1": progress, "no such": {Next: 1}}, Claims: []decide.Claim{claim, lost},
		Raised: map[decide.Target]time.Time{localQueue: at, {QMgr: "QM2", Queue: "X"}: at}, Budget: []time.Time{at},
	}))
	must(t, db.SaveActions(Update{Finished: []string{"m3"}, Unclaimed: []decide.Claim{lost}, Raised: map[decide.Target]time.Time{{QMgr: "QM2", Queue: "X"}: {}}}))
	sent := []notify.SentAlert{{Labels: map[string]string{"alertname": "S"}, StartsAt: at, ResolvedAt: at}}
	must(t, db.SaveAlerts(sent))
	must(t, db.AppendLedger("DCQ1", []redistribute.LedgerEntry{{Key: []byte("old"), At: at}, {Key: []byte("new"), At: at.Add(time.Minute)}}))
	must(t, db.Close())

	db = openTestDB(t, path)
	items, err := db.Load()
	must(t, err)
	if diff := cmp.Diff([]situations.ItemRecord{{Key: key, Data: []byte("x")}}, items); diff != "" {
		t.Error(diff)
	}
	got, err := db.LoadActions()
	must(t, err)
	progress.Begun = []int{0, progress.Attempt} // the record has only Attempt, as those of the first releases
	want := Stored{
		Intents: []StoredIntent{{Intent: one, Progress: progress}, {Intent: two}},
		Claims:  []decide.Claim{claim}, Raised: map[decide.Target]time.Time{localQueue: at}, Budget: []time.Time{at},
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Error(diff)
	}
	alerts, err := db.LoadAlerts()
	must(t, err)
	if diff := cmp.Diff(sent, alerts, cmpopts.IgnoreUnexported(notify.SentAlert{})); diff != "" {
		t.Error(diff)
	}
	ledger, err := db.LoadLedger("DCQ1", at.Add(time.Second))
	must(t, err)
	if len(ledger) != 1 || string(ledger[0].Key) != "new" {
		t.Errorf("ledger %v", ledger)
	}
	if ledger, err = db.LoadLedger("DCQ1", at.Add(time.Hour)); err != nil || len(ledger) != 0 {
		t.Errorf("ledger %v, %v", ledger, err)
	}
	if ledger, err = db.LoadLedger("nothing", at); err != nil || len(ledger) != 0 {
		t.Errorf("ledger %v, %v", ledger, err)
	}
}

// The first release stored the attributes of an intent beside its row. Such an intent can still be read.
func TestIntentOfAnOlderVersion(t *testing.T) {
	t.Parallel()
	want := storedIntentNamed("one", time.Date(2026, 11, 30, 10, 0, 0, 5, time.UTC))
	env, ok := want.Row.Env.(sample.Attributes)
	if !ok {
		t.Fatalf("attributes %T", want.Row.Env)
	}
	bare := want
	bare.Row.Env = nil
	data, err := json.Marshal(map[string]any{"Intent": bare, "Env": env})
	must(t, err)
	got, err := decodeIntent(data)
	must(t, err)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A reader does not block a write.
func TestStateIsChangedWhileItIsRead(t *testing.T) {
	t.Parallel()
	db := openTestDB(t, filepath.Join(t.TempDir(), "state.db"))
	db.mu.RLock() // simulates a long read
	changed := make(chan error, 1)
	go func() { changed <- db.Note("a", "b") }()
	select {
	case err := <-changed:
		must(t, err)
	case <-time.After(20 * time.Second):
		t.Error("the change waits for the reader")
	}
	db.mu.RUnlock()
}

func TestOpen_FileInUse_IsAnError(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "state.db")
	openTestDB(t, path)
	if _, err := Open(path); !errors.Is(err, ErrInUse) {
		t.Errorf("a second Open: %v", err)
	}
}

// The transaction that renames an item also renames its intents, progress and claims.
func TestRename_InTheStore(t *testing.T) {
	t.Parallel()
	db := openTestDB(t, filepath.Join(t.TempDir(), "state.db"))
	at := time.Date(2026, 11, 30, 10, 0, 0, 0, time.UTC)
	in := storedIntentNamed("one", at)
	must(t, db.Commit(t.Context(), nil, []rule.Intent{in, storedIntentNamed("two", at)}))
	must(t, db.SaveActions(Update{
		Progress: map[string]Progress{"one": {Attempt: 1, Flight: &Flight{At: at, Owner: "S"}}},
		Claims:   []decide.Claim{{Target: localQueue, Attr: attrPut, Holders: []decide.Holder{{Owner: "S"}, {Owner: "T"}}}},
	}))
	to := in.Key
	to.Situation = "N"
	must(t, db.Commit(t.Context(), []situations.ItemChange{{Key: in.Key}, {Key: to, Data: []byte("x"), Was: "S"}}, nil))
	got, err := db.LoadActions()
	must(t, err)
	if len(got.Intents) != 2 || got.Intents[0].Intent.Key != to || got.Intents[1].Intent.Key != to || got.Intents[0].Intent.ID != "one" {
		t.Errorf("intents %+v", got.Intents)
	}
	if got.Intents[0].Progress.Flight.Owner != "N" || got.Claims[0].Holders[0].Owner != "N" || got.Claims[0].Holders[1].Owner != "T" {
		t.Errorf("progress %+v, claims %+v", got.Intents[0].Progress, got.Claims)
	}
}
