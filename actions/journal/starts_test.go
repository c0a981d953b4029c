package journal

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestUnstarted(t *testing.T) {
	t.Parallel()
	later := func(j *Journal) error { return j.Append(entryNamed("later"), false) }
	for _, c := range []struct {
		name   string
		then   func(*Journal) error
		proves bool
	}{
		{"untouched", later, true},
		{"far more lines than Ends reads", func(j *Journal) (err error) {
			for range 200 {
				err = errors.Join(err, j.Append(Entry{Reason: strings.Repeat("x", endsTailSize/100)}, false))
			}
			return err
		}, true},
		{"rotated", func(j *Journal) error { return errors.Join(j.rotate(), later(j)) }, false},
		{"truncated", func(j *Journal) error { return errors.Join(os.Truncate(j.path, 0), later(j)) }, false},
		{"empty", func(j *Journal) error { return os.Truncate(j.path, 0) }, false},
		{"removed", func(j *Journal) error { return os.Remove(j.path) }, false},
		{"damaged", func(j *Journal) error {
			text, err := os.ReadFile(j.path)
			return errors.Join(err, os.WriteFile(j.path, bytes.Replace(text, []byte(`"a"`), make([]byte, 3), 1), 0o600))
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := openTest(t, filepath.Join(t.TempDir(), "actions.jsonl"), maxFileSize)
			if err := j.Append(Entry{ID: "b", Attempt: 1, Result: Blocked}, false); err != nil {
				t.Fatal(err)
			}
			id := j.FileID()
			if err := errors.Join(j.Append(entryNamed("a"), false), c.then(j)); err != nil {
				t.Fatal(err)
			}
			var want []string
			if c.proves {
				want = []string{AttemptKey("a", 2), AttemptKey("b", 1)}
			}
			asked := map[string]string{AttemptKey("a", 1): id, AttemptKey("a", 2): id, AttemptKey("b", 1): id, AttemptKey("c", 1): ""}
			if got := j.Unstarted(asked); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
