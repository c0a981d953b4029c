package statedb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/situationd/situationd/actions/decide"
)

// filledState returns an open state with pages of every type, its bytes, and a page number by type.
func filledState(t *testing.T) (db *DB, data []byte, pages map[string]int) {
	t.Helper()
	db, pages = openTestDB(t, filepath.Join(t.TempDir(), "state.db")), map[string]int{}
	must(t, db.update("fill", func(tx *bolt.Tx) (err error) {
		for i := range 40 {
			err = errors.Join(err, tx.Bucket(bucketItems).Put(joinKey("S", "QM", fmt.Sprint(i)), make([]byte, os.Getpagesize()/10)))
		}
		return err
	}))
	data, err := os.ReadFile(db.path)
	must(t, err)
	must(t, db.bolt.View(func(tx *bolt.Tx) error {
		data = data[:tx.Size()]
		for id := range len(data) / os.Getpagesize() {
			info, err := tx.Page(id)
			must(t, err)
			pages[info.Type] = id
		}
		return nil
	}))
	return db, data, pages
}

func useState(path string) error {
	db, err := Open(path)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.Load()
	return err
}

func wantDamaged(t *testing.T, what string, err error) {
	t.Helper()
	if !errors.Is(err, ErrDamaged) || strings.Contains(err.Error(), "runtime error") {
		t.Errorf("%s: got %v", what, err)
	}
}

func TestDamagedState(t *testing.T) {
	t.Parallel()
	_, good, pages := filledState(t)
	size := os.Getpagesize()
	with := func(page string, at int, b []byte) []byte {
		data := slices.Clone(good)
		copy(data[pages[page]*size+at:], b)
		return data
	}
	number := func(n int) []byte { return binary.NativeEndian.AppendUint64(nil, uint64(n)) }
	files := map[string][]byte{
		"not a state":         []byte("hello, world\n"),
		"a circle of pages":   with("branch", 24, number(pages["branch"])),
		"a page far away":     with("branch", 24, number(1<<30)),
		"a used page is free": with("freelist", 16, number(pages["leaf"])),
		"a huge free list":    with("freelist", 10, append([]byte{255, 255, 0, 0, 0, 0}, number(1<<30)...)),
		"a huge page":         with("leaf", 12, []byte{127, 127, 127, 127}),
		"a huge value":        with("leaf", 28, []byte{127, 127, 127, 127}),
	}
	for _, page := range []string{"meta", "branch", "leaf", "freelist"} {
		files["zeros in "+page] = with(page, 0, make([]byte, size))
		files["text in "+page] = with(page, 16, bytes.Repeat([]byte("x"), size-16))
	}
	for n := size / 2; n < len(good); n += size / 2 {
		files[fmt.Sprint("cut at ", n)] = good[:n]
	}
	path := filepath.Join(t.TempDir(), "state.db")
	for name, data := range files {
		must(t, os.WriteFile(path, data, 0o640))
		wantDamaged(t, name, useState(path))
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, data) {
			t.Errorf("%s: the file was changed (%v)", name, err)
		}
	}
	// A power failure during a commit does not count as damage.
	must(t, os.WriteFile(path, with("meta", 72, number(0)), 0o640))
	must(t, useState(path))

	r := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		data, at := slices.Clone(good), r.IntN(len(good)/size)*size+r.IntN(200)
		data[at] ^= 1 << r.IntN(8)
		must(t, os.WriteFile(path, data, 0o640))
		if err := useState(path); err != nil {
			wantDamaged(t, fmt.Sprint("a bit of byte ", at), err)
		}
	}
}

func TestState_DamagedWhileInUse(t *testing.T) {
	t.Parallel()
	for _, pages := range []int{0, 3} {
		db, _, _ := filledState(t)
		must(t, os.Truncate(db.path, int64(pages*os.Getpagesize())))
		_, err := db.Load()
		wantDamaged(t, "read", err)
		wantDamaged(t, "write", db.Note("a", "b"))
		must(t, db.Close())
	}

	db, _, _ := filledState(t)
	if err := db.update("cut", func(tx *bolt.Tx) error {
		must(t, os.Truncate(db.path, 0))
		return tx.Bucket(bucketItems).Delete([]byte("x"))
	}); !errors.Is(err, ErrDamaged) || !errors.Is(db.Note("a", "b"), ErrDamaged) {
		t.Errorf("cut inside a transaction: %v", err)
	}
	must(t, db.Close())
}

func TestState_BackupCopiedOverIt(t *testing.T) {
	t.Parallel()
	db, backup, _ := filledState(t)
	touch := func() { must(t, os.Chtimes(db.path, time.Time{}, time.Unix(1e9, 0))) }
	touch() // a new modification time alone is harmless
	must(t, db.Note("a", "b"))
	must(t, os.WriteFile(db.path, backup, 0o640))
	touch()
	if err := db.Note("a", "c"); !errors.Is(err, errReplaced) {
		t.Errorf("got %v", err)
	}
}

// The check must accept everything that bbolt writes.
func TestCheckPages_HealthyFiles(t *testing.T) {
	t.Parallel()
	db, _, _ := filledState(t)
	db.bolt.NoSync = true
	r := rand.New(rand.NewPCG(3, 4))
	for round := range 60 {
		must(t, db.update("change", func(tx *bolt.Tx) error {
			b, err := tx.Bucket(bucketLedger).CreateBucketIfNotExists([]byte{byte(r.IntN(3))})
			must(t, err)
			for range r.IntN(200) {
				var value []byte
				if round/20%2 == 0 {
					value = make([]byte, r.IntN(1<<r.IntN(15)))
				}
				must(t, putOrDelete(b, fmt.Appendf(nil, "%200d", r.IntN(150)), value))
			}
			return nil
		}))
		_, err := checkFile(db.path)
		must(t, err)
	}
}

// If the file or its folder is removed while it is open, the next write recreates the file with all earlier data.
func TestState_RemovedWhileInUse_IsRecreated(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "daemon")
	must(t, os.Mkdir(dir, 0o750))
	path := filepath.Join(dir, "state.db")
	db, err := Open(path)
	must(t, err)
	note := func(word string) error {
		return db.SaveActions(Update{Raised: map[decide.Target]time.Time{{QMgr: "QM2", Queue: word}: time.Now()}})
	}
	must(t, note("A"))
	must(t, os.Remove(path))
	must(t, note("B"))
	must(t, os.RemoveAll(dir))
	if err := note("C"); err == nil {
		t.Error("a state without a folder was written")
	}
	must(t, os.Mkdir(dir, 0o750))
	must(t, note("C"))
	must(t, os.Remove(path))
	must(t, db.Close())
	db, err = Open(path)
	must(t, err)
	stored, err := db.LoadActions()
	must(t, err)
	if len(stored.Raised) != 3 {
		t.Errorf("kept %v", stored.Raised)
	}
	must(t, os.Rename(path, path+".old"))
	must(t, os.WriteFile(path, nil, 0o600))
	if err := note("D"); err == nil {
		t.Error("a write succeeded although the file was replaced")
	}
	if err := db.Close(); err == nil {
		t.Error("Close succeeded although the file was replaced")
	}
}
