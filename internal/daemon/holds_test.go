package daemon

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/apitype"
)

func (s *sharedQMgr) hold(d *runningDaemon, r apitype.HoldRequest) apitype.Held {
	s.t.Helper()
	held, err := d.Hold("anna", r)
	s.must(err)
	return held
}

func TestHolds_SameName_AddUpForAllDaemons(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		stop := s.read("app")
		a, b := s.start("a", byPriority, false), s.start("b", byPriority, false)
		s.hold(b, apitype.HoldRequest{Queue: "Q", Reason: "audit"})
		s.hold(a, apitype.HoldRequest{Queue: "Q", Reason: "deployment", For: "20s"})
		s.hold(b, apitype.HoldRequest{Queue: "Q", Reason: "patch"})
		stop()
		s.wantAfter(6, restored, 0)
		released, err := a.Release("bert", apitype.ReleaseRequest{Queue: "Q", Reason: "patch"})
		if err != nil || len(released.Holds) != 1 || len(released.Remaining) != 1 || released.Remaining[0].Reason != "audit" {
			s.t.Fatalf("%+v: %v", released, err)
		}
		s.wantAfter(3, restored, 0)
		_, err = b.Release("anna", apitype.ReleaseRequest{Queue: "Q"})
		s.must(err)
		s.wantAfter(2, lowered, 1)
		if left := s.mqsc("DISPLAY NAMELIST(SITD.EACH*)"); len(left) > 0 {
			s.t.Errorf("the records of released holds were not deleted: %v", left)
		}
	})
}

// No rule watches the alias, and the hold is set just before Q would be lowered.
func TestHolds_OnAnAlias_ProtectTheBaseQueue(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.mqsc("DEFINE QALIAS(PAY) TARGET(Q)")
		stop := s.read("app")
		s.start("a", byPriority, false)
		b := s.start("b", byPriority, false)
		stop()
		if held := s.hold(b, apitype.HoldRequest{Queue: "PAY"}); held.Note != "" {
			s.t.Errorf("note: %s", held.Note)
		}
		s.wantAfter(6, restored, 0)
		s.mqsc("ALTER QALIAS(PAY) TARGET(OTHER)")
		s.wantAfter(2, lowered, 1)
	})
}

func TestHolds_SetWhileObserving_CountWhenTheDaemonActs(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		observer := s.start("a", byPriority, true)
		s.hold(observer, apitype.HoldRequest{Queue: "*", AllowRestore: true})
		observer.stop()
		a := s.start("a", byPriority, false)
		s.wantAfter(6, restored, 0)
		_, err := a.Release("anna", apitype.ReleaseRequest{Queue: "*"})
		s.must(err)
		a.stop()
		if holds := s.start("a", byPriority, true).Status().Holds; len(holds) > 0 {
			s.t.Errorf("a released hold is back: %v", holds)
		}
	})
}

func TestOpenState_KeepsHolds(t *testing.T) {
	t.Parallel()
	dir, clock := t.TempDir(), time.Now()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	holds := func(names string) *[]decide.PersonHold {
		list := []decide.PersonHold{}
		for name := range strings.FieldsSeq(names) {
			list = append(list, decide.PersonHold{Queue: name})
		}
		return &list
	}
	// earlierVersion stores holds as earlier versions did: only in their database.
	earlierVersion := func(file, names string) {
		db, err := statedb.Open(filepath.Join(dir, file))
		must(err)
		must(db.SaveActions(statedb.Update{Holds: holds(names)}))
		must(db.Close())
		clock = clock.Add(time.Second)
		must(os.Chtimes(filepath.Join(dir, file), clock, clock))
	}
	want := func(when string, observe bool, names string) {
		t.Helper()
		state, err := openState(dir, observe, hclog.NewNullLogger())
		must(err)
		for _, store := range []actions.Store{state, state.DB} {
			stored, err := store.LoadActions()
			must(err)
			if want := *holds(names); len(stored.Holds) != len(want) || len(withoutHoldsIn(want, stored.Holds)) > 0 {
				t.Errorf("%s: %T has %v, want %s", when, store, stored.Holds, names)
			}
		}
		must(state.Close())
	}
	earlierVersion("state.db", "A")
	earlierVersion("observe.db", "B")
	want("after an upgrade of an observer", false, "A B")
	earlierVersion("state.db", "A C")
	want("the file wins over the copy", false, "A B")
	want("while observing", true, "A B")
	must(os.Remove(filepath.Join(dir, "state.db")))
	want("without state.db", false, "A B")

	// Later versions must read this form.
	must(os.WriteFile(filepath.Join(dir, holdsFileName), []byte(`{"holds": [{"queue": "D", "by": "", "since": "0001-01-01T00:00:00Z"}]}`), 0o600))
	want("from the file alone", false, "D")

	for _, text := range []string{"", "{}", `{"holds": [{"que`} {
		must(os.WriteFile(filepath.Join(dir, holdsFileName), []byte(text), 0o600))
		if _, err := openState(dir, false, hclog.NewNullLogger()); err == nil || !strings.Contains(err.Error(), "holds.json is damaged") {
			t.Errorf("%q: %v", text, err)
		}
	}
	must(os.Remove(filepath.Join(dir, holdsFileName)))
	earlierVersion("observe.db", "OLD")
	earlierVersion("state.db", "A C")
	want("without the file, long after observing", false, "A C")
}
