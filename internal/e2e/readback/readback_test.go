package readback

import (
	"path/filepath"
	"testing"

	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

func TestWrap_ReportsValuesThatAStartRefusesOrDrops(t *testing.T) {
	t.Parallel()
	db, err := statedb.Open(filepath.Join(t.TempDir(), "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	key := rule.Key{Situation: "Q.idle", QMgr: "QM1", Queue: "Q"}
	for data, wrong := range map[string]bool{
		`{"v":1,"marks":{"period":5}}`:  false,
		`{"v":1,"marks":{"period":-5}}`: true,
		`{"v":1,"phase":9}`:             true,
	} {
		var reported error
		s := Wrap(db, func(err error) { reported = err })
		if err := s.Commit(t.Context(), []situations.ItemChange{{Key: key, Data: []byte(data)}}, nil); err != nil {
			t.Fatal(err)
		}
		if (reported != nil) != wrong {
			t.Errorf("%s: reported %v", data, reported)
		}
	}
}
