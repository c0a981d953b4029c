package store

import (
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestFlush_EachSpaceHasItsOwnTable(t *testing.T) {
	t.Parallel()
	p, err := OpenPebble("qm", Options{FS: vfs.NewMem(), Reserve: -1})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	var u Unit
	u.SetBody(1)
	u.SetMessage(1, 1, []byte("header"))
	u.SetRecord("channel", []byte("number"))
	if err := p.Apply(&u); err != nil {
		t.Fatal(err)
	}
	if err := p.db.Flush(); err != nil {
		t.Fatal(err)
	}
	levels, err := p.db.SSTables()
	if err != nil {
		t.Fatal(err)
	}
	var spans []string
	for _, table := range slices.Concat(levels...) {
		spans = append(spans, string([]byte{table.Smallest.UserKey[0], table.Largest.UserKey[0]}))
	}
	if slices.Sort(spans); !slices.Equal(spans, []string{"bb", "mm", "rr"}) {
		t.Errorf("the tables span %v", spans)
	}
}
