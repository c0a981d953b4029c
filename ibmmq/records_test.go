package ibmmq

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// namelists is a fake Runner that implements only DEFINE, DELETE and DISPLAY of namelists.
type namelists struct {
	t    *testing.T
	rows map[string]map[string]string
}

var objectName = regexp.MustCompile(`^[A-Za-z0-9./_%]{1,48}$`)

func newNamelists(t *testing.T) (*namelists, *Conn) {
	n := &namelists{t: t, rows: map[string]map[string]string{}}
	return n, &Conn{runner: n}
}

func (n *namelists) Close(context.Context) error { return nil }

func (*namelists) Abilities() Abilities { return Abilities{} }

func (n *namelists) Run(_ context.Context, cmds []*mqsc.Command) (results []mqsc.Result, _ error) {
	for _, cmd := range cmds {
		results = append(results, n.run(cmd))
	}
	return results, nil
}

func (n *namelists) run(cmd *mqsc.Command) (result mqsc.Result) {
	row := n.rows[cmd.Name]
	if _, bad := mqsc.Parse(cmd.Text); bad != nil {
		n.t.Errorf("%s: %v", cmd.Text, bad)
	}
	switch {
	case cmd.Verb == "DEFINE" && row != nil && !cmd.Replace:
		return mqsc.Result{Failed: true, Responses: []mqsc.Response{{ID: "AMQ8150E"}}}
	case cmd.Verb == "DEFINE":
		for _, name := range append([]string{cmd.Name}, cmd.Params[0].Values...) {
			if !objectName.MatchString(name) {
				n.t.Errorf("%q is not a valid object name", name)
			}
		}
		n.rows[cmd.Name] = map[string]string{"NAMELIST": cmd.Name, "NAMES": strings.Join(cmd.Params[0].Values, ","), "DESCR": cmd.Params[1].Values[0]}
		return result
	}
	for name, row := range n.rows {
		if !Covers(cmd.Name, name) {
			continue
		}
		var response mqsc.Response
		for key, value := range row {
			response.Fields = append(response.Fields, mqsc.Field{Key: key, Values: []string{value}})
		}
		if result.Responses = append(result.Responses, response); cmd.Verb == "DELETE" {
			delete(n.rows, name)
		}
	}
	if len(result.Responses) == 0 {
		return mqsc.Result{Failed: true, Responses: []mqsc.Response{{ID: "AMQ8147E"}}}
	}
	return result
}

func (n *namelists) all() []map[string]string { return slices.Collect(maps.Values(n.rows)) }

var recordedAt = time.Date(2026, 3, 14, 6, 0, 1, 0, time.UTC)

// A record survives a round trip, even with long names or special characters.
func TestKept_ReadBack_IsTheSame(t *testing.T) {
	t.Parallel()
	put, priority := KeptChange{"PUT", "ENABLED", "DISABLED"}, KeptChange{"CLWLPRTY", "5", "0"}
	for _, k := range []Kept{
		{Kind: "QUEUE", Name: "APP.ORDERS", Situation: "DCQ1.idle", Changes: []KeptChange{put}},
		{Kind: "QUEUE", Name: strings.Repeat("long.Name/", 4) + "48chars.", Situation: "Idle", Changes: []KeptChange{priority, {"CLWLUSEQ", "LOCAL", "ANY"}}},
		{Kind: "QMGR", Name: "QM2", Situation: "Sick", Changes: []KeptChange{{"SUSPEND(C.1)", "NO", "YES"}}},
		{Kind: "QUEUE", Name: "Q", Situation: strings.Repeat("Zahlungs-Eingänge*", 9), Changes: []KeptChange{put, priority}},
		{Kind: "QUEUE", Name: "Q", Situation: "One", Changes: []KeptChange{put, priority}, Rules: map[string]string{"CLWLPRTY": "PAY.*.idle"}},
	} {
		k.At = recordedAt
		qmgr, conn := newNamelists(t)
		if err := conn.Keep(t.Context(), k); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]Kept{k}, KeptIn(qmgr.all())); diff != "" {
			t.Error(diff)
		}
	}
}

// A record that was edited by hand yields no values, and is reported as damaged with its queue's name.
func TestKept_Edited_IsDamaged(t *testing.T) {
	t.Parallel()
	const head = "A,ON.QUEUE,AT.20260314.060001,"
	for _, names := range []string{
		"", "A,B,C,D", "A,ON.QUEUE,AT.x,PUT.ENABLED.DISABLED", head + "PUT", head + "PUT.ON.DISABLED", head + "CLWLPRTY.12.0",
		head + "MAXDEPTH.5.0", head + "CLWLPRTY.0.0", head + "CLWLPRTY.5.0,CLWLPRTY.6.0", head + "CLWLPRTY.5.0,RULE.1.%ZZ",
		"B,ON.QUEUE,AT.20260314.060001,PUT.ENABLED.DISABLED",
	} {
		rows := []map[string]string{{"NAMELIST": "SITD.LOWERED.A", "NAMES": names}, {"NAMELIST": "SITD.DAEMON"}}
		if got := KeptIn(rows); got != nil {
			t.Errorf("%q was parsed as %+v", names, got)
		}
		if diff := cmp.Diff([]Damaged{{Namelist: "SITD.LOWERED.A", Kind: "QUEUE", Name: "A"}}, DamagedIn(rows)); diff != "" {
			t.Errorf("%q: %s", names, diff)
		}
	}
}

func TestHold_ReadBack_IsTheSame(t *testing.T) {
	t.Parallel()
	for _, h := range []Hold{
		{Pattern: "*", By: "anna", Reason: "it's patch day"},
		{Pattern: "CHANNEL(TO.?%*)", By: "Jürgen via 10.0.0.1", Until: recordedAt.Add(time.Hour)},
		{Pattern: "*", By: "anna", AllowRestore: true},
		{Pattern: "ALLOW.RESTORE", Until: recordedAt.Add(time.Hour), AllowRestore: true},
		{Pattern: "PROCESS(" + strings.Repeat("java-*", 30) + ")"},
	} {
		h.Since = recordedAt
		qmgr, conn := newNamelists(t)
		if err := conn.KeepHold(t.Context(), h); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]Hold{h}, HoldsIn(qmgr.all())); diff != "" || DamagedIn(qmgr.all()) != nil {
			t.Errorf("%v: %s", DamagedIn(qmgr.all()), diff)
		}
		if err := conn.DropHold(t.Context(), h.Pattern); err != nil || len(qmgr.rows) > 0 {
			t.Errorf("left %v: %v", qmgr.rows, err)
		}
	}
}

func TestCreateTurn_OnlyTheFirstSucceeds(t *testing.T) {
	t.Parallel()
	_, conn := newNamelists(t)
	first := Turn{Owner: "a1", Host: "host-a", Beat: 1, Locked: true, Start: "20260314060001"}
	for _, turn := range []Turn{first, {Owner: "b2", Host: "host-b", Beat: 1}} {
		if created, err := conn.CreateTurn(t.Context(), turn); created != (turn == first) || err != nil {
			t.Errorf("%s: created %v, %v", turn.Owner, created, err)
		}
	}
	if got, err := conn.ReadTurn(t.Context()); got != first || err != nil {
		t.Errorf("read %+v, %v", got, err)
	}
}

// A daemon that gets ErrNotWritten acts without the entry. A transient failure must not return that error,
// because the entry may exist.
func TestCreateTurn_EntryUnreadable_OnlyPermanentFailureIsErrNotWritten(t *testing.T) {
	t.Parallel()
	for answer, lasting := range map[string]bool{
		notAuthorized:                      true,
		"AMQ8149S: IBM MQ object damaged.": true,
		"AMQ8416E: MQSC timed out waiting for a response from the command server.": false,
	} {
		conn := open(t, &script{answers: map[string]string{"DEFINE NAMELIST": "AMQ8150E: IBM MQ object already exists.", "DISPLAY NAMELIST": answer}}, Options{})
		if created, err := conn.CreateTurn(t.Context(), Turn{Owner: "b2", Beat: 1}); created || err == nil || errors.Is(err, ErrNotWritten) != lasting {
			t.Errorf("%s: created %v, %v", answer, created, err)
		}
		if _, err := conn.ReadTurn(t.Context()); (err == nil) != lasting {
			t.Errorf("%s: read: %v", answer, err)
		}
	}
}

func TestIsDaemon(t *testing.T) {
	t.Parallel()
	conn := &Conn{opt: Options{Tag: "situationd-0123abcd"}}
	for tag, want := range map[string]bool{
		"situationd-0123abcd": true, "situationd-ffff0000": true,
		"situationd-accept": false, "situationd-consumer": false, "payservice-0123abcd": false, "": false,
	} {
		if got := conn.IsDaemon(tag); got != want {
			t.Errorf("%q: %v", tag, got)
		}
	}
}
