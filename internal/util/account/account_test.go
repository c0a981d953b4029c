package account

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// useSystem replaces the programs that know the accounts by shell scripts, and returns their folder.
func useSystem(t *testing.T, scripts map[string]string) string {
	dir := t.TempDir()
	for name, text := range scripts {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir)
	clear(answers.byCommand)
	return dir
}

func TestLookup_KnowsADirectory(t *testing.T) {
	dir := useSystem(t, map[string]string{
		"id": `echo >>"$PATH/calls"; [ "$2" = 61234 ] || exit 1
			echo 'uid=61234(shop) gid=7(domain users) groups=7(domain users),61000(mq (apps) 2),8 context=a_u:a_r:a_t:s0-s0:c0,c1023'`,
		"getent": "echo mqapps:x:61000:shop",
	})
	a, err := Lookup("61234")
	if got := fmt.Sprint(a); err != nil || got != "{shop 61234 7 map[61000:mq (apps) 2 7:domain users 8:]}" {
		t.Errorf("%s, %v", got, err)
	}
	if !a.IsInGroup("domain users") || a.IsInGroup("mqm") || Name(61234) != "shop" || GroupName("61000") != "mqapps" {
		t.Errorf("the user is %q, and the group %q", Name(61234), GroupName("61000"))
	}
	if calls, _ := os.ReadFile(filepath.Join(dir, "calls")); len(calls) != 1 {
		t.Errorf("id has run %d times", len(calls))
	}
	for _, name := range []string{"61235", "guest", "a\x00b"} {
		if _, err := Lookup(name); !errors.Is(err, ErrUnknown) {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestLookup_WithoutPrograms(t *testing.T) {
	useSystem(t, nil)
	if a, err := Lookup("0"); err != nil || a.Name != "root" || len(a.Groups) == 0 {
		t.Errorf("%v, %v", a, err)
	}
	if _, err := Lookup("61235"); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
	if got := Describe(61235) + ", " + GroupName("61235"); got != "uid 61235, 61235" {
		t.Error(got)
	}
}

func TestLookup_SilentDirectoryIsNoAnswer(t *testing.T) {
	useSystem(t, map[string]string{"id": "exec /bin/sleep 600"})
	a, err := Lookup("root")
	if err == nil || errors.Is(err, ErrUnknown) || !strings.Contains(err.Error(), "has not answered") || a.UID != "0" {
		t.Errorf("%v, %v", a, err)
	}
}
