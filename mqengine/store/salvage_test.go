package store_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/store/storetest"
)

// collector is a Rescuer that keeps everything.
type collector struct {
	storetest.Model
	refuse error
}

func newCollector() *collector { return &collector{Model: storetest.NewModel()} }

func (k *collector) Record(key string, value []byte) error {
	k.Records[key] = string(value)
	return k.refuse
}

func (k *collector) BodyOf(header []byte) (store.BodyID, error) {
	if len(header) < 8 {
		return 0, errors.New("header too short")
	}
	return store.BodyID(binary.BigEndian.Uint64(header)), nil
}

func (k *collector) Message(queue uint32, seq uint64, header []byte, id store.BodyID, body []byte) error {
	k.Messages[[2]uint64{uint64(queue), seq}] = string(header)
	if id != 0 {
		k.Bodies[id] = string(body)
	}
	return nil
}

// populatedStore creates a store with every kind of file: tables, blobs and a log. It also returns the
// store's state after each unit; the last state is the current one.
func populatedStore(t *testing.T, seed uint64, orderly bool) (fs *vfs.MemFS, states []storetest.Model) {
	t.Helper()
	fs = crashableFS()
	s, err := store.OpenPebble("qm", store.Options{FS: fs}.WithMemTable(smallTable))
	if err != nil {
		t.Fatal(err)
	}
	last, err := s.Load(storetest.NewContents())
	if err != nil {
		t.Fatal(err)
	}
	states = []storetest.Model{storetest.NewModel()}
	script := storetest.NewScript(rand.New(rand.NewPCG(seed, 9)), last)
	for i := range 250 {
		u := script.Unit()
		u.Sync = true
		next := states[i].Clone()
		next.Apply(u)
		states = append(states, next)
		if err := s.Apply(u); err != nil {
			t.Fatal(err)
		}
	}
	if !orderly {
		cut := fs.CrashClone(vfs.CrashCloneCfg{})
		_ = s.Close() // writes only to the old file system, not to the clone
		return cut, states
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return fs, states
}

// corruption is one way to damage a file.
type corruption struct {
	name string
	do   func(content []byte, rng *rand.Rand) []byte // returns nil to delete the file
}

func corruptions() []corruption {
	return []corruption{
		{"deleted", func([]byte, *rand.Rand) []byte { return nil }},
		{"emptied", func([]byte, *rand.Rand) []byte { return []byte{} }},
		{"cut in half", func(b []byte, _ *rand.Rand) []byte { return b[:len(b)/2] }},
		{"cut by one", func(b []byte, _ *rand.Rand) []byte { return b[:max(len(b)-1, 0)] }},
		{"flipped", func(b []byte, r *rand.Rand) []byte { return flip(b, r, 1) }},
		{"flipped early", func(b []byte, _ *rand.Rand) []byte { return flipAt(b, min(20, len(b)-1)) }},
		{"flipped late", func(b []byte, _ *rand.Rand) []byte { return flipAt(b, len(b)-1) }},
		{"flipped often", func(b []byte, r *rand.Rand) []byte { return flip(b, r, 5) }},
		{"zeroed", func(b []byte, _ *rand.Rand) []byte { return make([]byte, len(b)) }},
	}
}

func flip(b []byte, r *rand.Rand, n int) []byte {
	for range n {
		if len(b) > 0 {
			b = flipAt(b, r.IntN(len(b)))
		}
	}
	return b
}

func flipAt(b []byte, i int) []byte {
	if i >= 0 && i < len(b) {
		b[i] ^= 0x5a
	}
	return b
}

// filesToDamage selects the files to damage: all in the long form, otherwise one of each kind.
func filesToDamage(names []string) (list []string) {
	slices.Sort(names)
	kinds := map[string]int{}
	for _, name := range names {
		kind := name
		if i := strings.LastIndexByte(name, '.'); i >= 0 && name[0] == '0' {
			kind = name[i:]
		}
		if kinds[kind]++; longForm() || kinds[kind] == 1 && !strings.HasPrefix(name, "OPTIONS") && name != "LOCK" {
			list = append(list, name)
		}
	}
	return list
}

func contentOf(t *testing.T, fs vfs.FS, path string) []byte {
	t.Helper()
	f, err := fs.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func writeFile(t *testing.T, fs vfs.FS, path string, b []byte) {
	t.Helper()
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.Write(b)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}

// copyOf copies the store's folder to a new file system.
func copyOf(t *testing.T, from vfs.FS) *vfs.MemFS {
	t.Helper()
	to := vfs.NewMem()
	to.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 30, TotalBytes: 1 << 30})
	if ok, err := vfs.Clone(from, to, "qm", "qm"); err != nil || !ok {
		t.Fatal(ok, err)
	}
	return to
}

// readWhole opens a store and reads everything in it.
func readWhole(fs vfs.FS, dir string) (*storetest.Contents, *collector, error) {
	s, err := store.OpenPebble(dir, store.Options{FS: fs, MustExist: true}.WithMemTable(smallTable))
	if err != nil {
		return nil, nil, err
	}
	c, k := storetest.NewContents(), newCollector()
	if _, err = s.Load(c); err == nil {
		for id := range c.Named {
			var body []byte
			if body, err = s.Body(id); err != nil {
				break
			}
			k.Bodies[id] = string(body)
		}
	}
	k.Records, k.Messages = c.Records, c.Messages
	return c, k, errors.Join(err, s.Close())
}

// sameContents reports whether a and b have the same records and messages, and b has all bodies of a.
func sameContents(a, b storetest.Model) bool {
	if len(a.Records) != len(b.Records) || len(a.Messages) != len(b.Messages) {
		return false
	}
	return isSubset(a, b)
}

// isSubset reports whether every entry of a is in b with the same value.
func isSubset(a, b storetest.Model) bool {
	for key, value := range a.Records {
		if v, ok := b.Records[key]; !ok || v != value {
			return false
		}
	}
	for key, header := range a.Messages {
		if h, ok := b.Messages[key]; !ok || h != header {
			return false
		}
	}
	for id, body := range a.Bodies {
		if b.Bodies[id] != body {
			return false
		}
	}
	return true
}

// After any damage to a store's files, the next start either finds all data or reports the damage. Salvage
// must copy only data that the store really held.
func TestSalvage_AnyFileDamaged_ReportedAndTheRestIsKept(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, orderly := range []bool{true, false} {
		t.Run(fmt.Sprint("orderly=", orderly), func(t *testing.T) {
			t.Parallel()
			fs, states := populatedStore(t, 5, orderly)
			names, err := fs.List("qm")
			if err != nil {
				t.Fatal(err)
			}
			names = filesToDamage(names)
			seen := map[string]int{}
			for _, name := range names {
				for i, h := range corruptions() {
					d := &damageCase{name: name + " " + h.name, orderly: orderly, states: states, fs: copyOf(t, fs)}
					d.log = strings.HasSuffix(name, ".log") || strings.HasPrefix(name, "MANIFEST") || strings.HasPrefix(name, "marker")
					b := h.do(contentOf(t, d.fs, "qm/"+name), rand.New(rand.NewPCG(uint64(i), 4)))
					if b == nil {
						if err := d.fs.Remove("qm/" + name); err != nil {
							t.Fatal(err)
						}
					} else {
						writeFile(t, d.fs, "qm/"+name, b)
					}
					seen[d.check(t)]++
				}
			}
			t.Logf("%d files: %v", len(names), seen)
			if seen["damaged"]+seen["partly kept"] < len(names) || seen["partly kept"] == 0 {
				t.Errorf("too few cases damaged the store: %v", seen)
			}
		})
	}
}

// damageCase is one damaged store.
type damageCase struct {
	name    string
	fs      *vfs.MemFS
	states  []storetest.Model
	orderly bool
	log     bool // the damage loses the latest changes, not a part of the last state
}

func (d *damageCase) check(t *testing.T) string {
	t.Helper()
	last := d.states[len(d.states)-1]
	before := copyOf(t, d.fs)
	_, k, err := readWhole(d.fs, "qm")
	switch {
	case errors.Is(err, store.ErrFormat), errors.Is(err, store.ErrMissing):
		return "refused"
	case err == nil && sameContents(k.Model, last):
		return "whole"
	case err == nil && !d.orderly && d.log && d.isPastState(k.Model):
		return "shorter" // indistinguishable from a power failure
	case err == nil:
		t.Errorf("%s: opened without an error with %d records and %d messages of %d and %d", d.name,
			len(k.Records), len(k.Messages), len(last.Records), len(last.Messages))
		return "silent"
	case !errors.Is(err, store.ErrDamaged) && !errors.Is(err, store.ErrNoBody):
		t.Errorf("%s: %v, want ErrDamaged", d.name, err)
		return "other error"
	case strings.Contains(err.Error(), "\n"):
		t.Errorf("%s: more than one line: %v", d.name, err)
	}
	found, err := store.Salvage("qm", "new", store.Options{FS: before}.WithMemTable(smallTable), newCollector(), func(*store.Unit) {})
	if err != nil {
		t.Errorf("%s: salvage: %v", d.name, err)
		return "not salvaged"
	}
	_, k, err = readWhole(before, "new")
	if err != nil {
		t.Errorf("%s: the new store: %v", d.name, err)
		return "not salvaged"
	}
	if len(k.Messages) != found.Messages || len(k.Records) != found.Records {
		t.Errorf("%s: the new store has %d records and %d messages, found were %d and %d", d.name,
			len(k.Records), len(k.Messages), found.Records, found.Messages)
	}
	if !isSubset(k.Model, last) && !(d.log && d.isSubsetOfHistory(k.Model)) {
		t.Errorf("%s: the new store holds data that the old store never held together", d.name)
	}
	if found.Whole() {
		if !sameContents(k.Model, last) {
			t.Errorf("%s: the salvage found nothing wrong", d.name)
		}
		return "nothing lost" // the damaged part was obsolete
	}
	if !found.Nothing && len(k.Messages) > 0 {
		return "partly kept"
	}
	return "damaged"
}

// isPastState reports whether the store once held exactly m.
func (d *damageCase) isPastState(m storetest.Model) bool {
	return slices.ContainsFunc(d.states, func(s storetest.Model) bool { return sameContents(m, s) })
}

func (d *damageCase) isSubsetOfHistory(m storetest.Model) bool {
	// With a gap in the history, each message existed at some time, but not necessarily all at once.
	all := storetest.NewModel()
	maps.Copy(all.Records, m.Records)
	for _, s := range d.states {
		maps.Copy(all.Bodies, s.Bodies)
		for key, header := range s.Messages {
			if m.Messages[key] == header {
				all.Messages[key] = header
			}
		}
	}
	return isSubset(m, all)
}
