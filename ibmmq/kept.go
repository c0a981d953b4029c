package ibmmq

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Records is the command that lists the namelists of the daemons. Their data follows the
// queue manager to a standby instance, another node or a copy of its data.
var Records = Display{Noun: "NAMELIST", Name: "SITD.*"}

const (
	loweredPrefix = "SITD.LOWERED"
	turnName      = "SITD.DAEMON"
	lockedName    = "LOCKED"
	maxName       = 48
	maxDescr      = 64
	keptTime      = "20060102.150405"
)

// Kept is the record of a lowered item: the rule, and the values before and after.
type Kept struct {
	// Kind is QUEUE, CHANNEL or QMGR.
	Kind, Name string
	Situation  string
	At         time.Time
	Changes    []KeptChange
}

// KeptChange is one attribute. Attr may have a cluster in brackets: SUSPEND(C1).
type KeptChange struct{ Attr, Before, After string }

// A record is a namelist that people can read: DESCR has the situation, and NAMES the
// item, its kind, the time, and one name for each attribute, PUT.ENABLED.DISABLED.
// Names have no brackets, so SUSPEND(C1) is written SUSPEND%C1.

func (k *Kept) record() (name string, names []string) {
	name = loweredPrefix + "." + k.Name
	if k.Kind != "QUEUE" {
		name = loweredPrefix + "/" + k.Name
	}
	if len(name) > maxName {
		sum := sha256.Sum256([]byte(k.Kind + " " + k.Name))
		name = loweredPrefix + "%" + hex.EncodeToString(sum[:12])
	}
	names = []string{k.Name, "ON." + k.Kind, "AT." + k.At.UTC().Format(keptTime)}
	for _, c := range k.Changes {
		attr := strings.TrimSuffix(strings.ReplaceAll(c.Attr, "(", "%"), ")")
		names = append(names, attr+"."+c.Before+"."+c.After)
	}
	return name, names
}

// keptOf reads a record back. One that isn't ours, or that somebody has edited, is none.
func keptOf(row map[string]string) (Kept, bool) {
	names := strings.Split(row["NAMES"], ",")
	if !strings.HasPrefix(row["NAMELIST"], loweredPrefix) || len(names) < 4 {
		return Kept{}, false
	}
	k := Kept{Name: names[0], Situation: strings.TrimSpace(row["DESCR"])}
	kind, isKind := strings.CutPrefix(names[1], "ON.")
	stamp, isTime := strings.CutPrefix(names[2], "AT.")
	at, err := time.Parse(keptTime, stamp)
	if !isKind || !isTime || err != nil {
		return Kept{}, false
	}
	k.Kind, k.At = kind, at
	for _, name := range names[3:] {
		after := strings.LastIndexByte(name, '.')
		if after < 0 {
			return Kept{}, false
		}
		before := strings.LastIndexByte(name[:after], '.')
		if before < 1 {
			return Kept{}, false
		}
		c := KeptChange{Attr: name[:before], Before: name[before+1 : after], After: name[after+1:]}
		if attr, cluster, ok := strings.Cut(c.Attr, "%"); ok {
			c.Attr = attr + "(" + cluster + ")"
		}
		k.Changes = append(k.Changes, c)
	}
	return k, true
}

// KeptIn reads the records out of the answer to Records.
func KeptIn(rows []map[string]string) []Kept {
	var list []Kept
	for _, row := range rows {
		if k, ok := keptOf(row); ok {
			list = append(list, k)
		}
	}
	return list
}

// Keep writes the record of an item, or deletes it if there are no changes.
func (c *Conn) Keep(ctx context.Context, k Kept) error {
	name, names := k.record()
	if len(k.Changes) == 0 {
		result, err := c.one(ctx, finished(&mqsc.Command{Verb: "DELETE", Noun: "NAMELIST", Name: name}))
		if err != nil || !result.Failed || Missing(result) {
			return err
		}
		return fmt.Errorf("DELETE NAMELIST(%s): %s", name, Text(result))
	}
	return c.write(ctx, name, k.Situation, names)
}

// write defines a namelist with these names, or replaces it.
func (c *Conn) write(ctx context.Context, name, descr string, names []string) error {
	cmd := &mqsc.Command{Verb: "DEFINE", Noun: "NAMELIST", Name: name, Replace: true, Params: []mqsc.Param{
		{Keyword: "NAMES", Values: names}, {Keyword: "DESCR", Values: []string{clip(descr, maxDescr)}},
	}}
	result, err := c.one(ctx, finished(cmd))
	if err != nil {
		return err
	}
	if result.Failed {
		return fmt.Errorf("DEFINE NAMELIST(%s): %s", name, Text(result))
	}
	return nil
}

func finished(cmd *mqsc.Command) *mqsc.Command {
	cmd.Text = cmd.String()
	return cmd
}

func clip(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "")
}

// Turn names the daemon that acts for the queue manager. Only one does at a time.
type Turn struct {
	Owner string // the daemon's token, shortened
	Host  string
	Beat  int // grows while the daemon is alive
	// Locked: the daemon also holds the queue manager's lock, see Conn.Lock.
	Locked bool
}

// Locker is a Runner that can hold a lock in the queue manager, which frees it when the
// connection ends, however that happens.
type Locker interface {
	// Lock opens a queue exclusively. held is false while another program has it open.
	Lock(ctx context.Context, queue string) (held bool, err error)
}

// Lock takes the lock of the acting daemon: a queue of the same name as the record of
// whose turn it is. can is false if the way to the queue manager holds no locks.
func (c *Conn) Lock(ctx context.Context) (held, can bool, err error) {
	l, ok := c.run.(Locker)
	if !ok {
		return false, false, nil
	}
	held, err = l.Lock(ctx, turnName)
	if mqi.ReasonOf(err) != mqi.MQRC_UNKNOWN_OBJECT_NAME {
		return held, true, err
	}
	result, err := c.one(ctx, finished(&mqsc.Command{Verb: "DEFINE", Noun: "QLOCAL", Name: turnName, Params: []mqsc.Param{
		{Keyword: "DESCR", Values: []string{"held open by the situationd that acts here"}},
	}}))
	if err != nil {
		return false, true, err
	}
	if result.Failed {
		return false, true, fmt.Errorf("DEFINE QLOCAL(%s): %s", turnName, Text(result))
	}
	held, err = l.Lock(ctx, turnName)
	return held, true, err
}

// TurnIn reads the turn from the reply to Records; the zero Turn means that no daemon acts.
func TurnIn(rows []map[string]string) Turn {
	i := slices.IndexFunc(rows, func(r map[string]string) bool { return r["NAMELIST"] == turnName })
	if i < 0 {
		return Turn{}
	}
	t := Turn{Host: strings.TrimSpace(rows[i]["DESCR"])}
	names := strings.Split(rows[i]["NAMES"], ",")
	if len(names) < 2 {
		return Turn{}
	}
	t.Owner, t.Locked = names[0], len(names) > 2 && names[2] == lockedName
	if _, err := fmt.Sscanf(names[1], "BEAT.%d", &t.Beat); err != nil {
		return Turn{}
	}
	return t
}

// ReadTurn reads whose turn it is. Unlike a sample it does not wait for the repository.
func (c *Conn) ReadTurn(ctx context.Context) (Turn, error) {
	result, err := c.one(ctx, display("NAMELIST", turnName))
	return TurnIn(Rows(result)), err
}

// TakeTurn writes whose turn it is. The zero Turn gives it back.
func (c *Conn) TakeTurn(ctx context.Context, t Turn) error {
	if t == (Turn{}) {
		result, err := c.one(ctx, finished(&mqsc.Command{Verb: "DELETE", Noun: "NAMELIST", Name: turnName}))
		if err == nil && result.Failed && !Missing(result) {
			err = fmt.Errorf("DELETE NAMELIST(%s): %s", turnName, Text(result))
		}
		return err
	}
	names := []string{t.Owner, fmt.Sprintf("BEAT.%d", t.Beat)}
	if t.Locked {
		names = append(names, lockedName)
	}
	return c.write(ctx, turnName, t.Host, names)
}
