package statedb

import (
	"path/filepath"
	"testing"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// A rule may name a process with any characters, such as "a\0b" in YAML.
func TestLoad_ReadsAnItemWhoseNameHasTheSeparator(t *testing.T) {
	t.Parallel()
	db, err := Open(filepath.Join(t.TempDir(), "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	key := rule.Key{Situation: "Gone", QMgr: "QM1", Queue: "PROCESS(a\x00b)"}
	if err := db.Commit(t.Context(), []situations.ItemChange{{Key: key, Data: []byte("{}")}}, nil); err != nil {
		t.Fatal(err)
	}
	if got, err := db.Load(); err != nil || len(got) != 1 || got[0].Key != key {
		t.Errorf("got %q, %v", got, err)
	}
}
