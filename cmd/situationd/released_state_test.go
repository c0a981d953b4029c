package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/statedb"
)

// A daemon could derive some of these values again, so the script released_7e98f8a3_paused does not prove that they load.
func TestReleased_StateOfWaitingActions(t *testing.T) {
	t.Parallel()
	const file = "data/daemon/QM22/state.db"
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../../testdata/compat/7e98f8a3/data.tgz", "-C", dir, file).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	db, err := statedb.Open(filepath.Join(dir, file))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	stored, err := db.LoadActions()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, s := range stored.Intents {
		for _, a := range s.Intent.Actions[s.Progress.Next:] {
			got[s.Intent.Key.Situation] += fmt.Sprint(a.Verb, " ")
		}
	}
	for _, c := range stored.Claims {
		got[c.Target.Queue+" "+c.Attr] = c.Baseline + " to " + c.Set
	}
	want := map[string]string{
		"Paused":           "put ",
		"NpTrue":           "priority redistribute ",
		"NpFalse":          "priority redistribute ",
		"NpUnset":          "priority redistribute ",
		"CREATED CLWLPRTY": "5 to 0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the waiting actions and the claims (-want +got):\n%s", diff)
	}
}
