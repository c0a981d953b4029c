package ibmmq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	leaseName    = "SITD.DAEMON" // name of the lease's namelist, and of the queue that serves as the lock
	lockedMarker = "LOCKED"
	startPrefix  = "START."
	homePrefix   = "HOME."
)

// Turn is the lease record. It names the daemon that acts for the queue manager.
type Turn struct {
	Owner string // identifies one run of a daemon; earlier versions write their folder's token
	Host  string
	Beat  int // grows with every write
	// Locked is set if the daemon also holds the queue manager's lock, see Conn.Lock.
	Locked bool
	// Start is Sample.Start at the time of writing, blank if that was unknown.
	Start string
	// Home identifies the daemon's folder, so that the next run there recognizes the record. It is blank for
	// earlier versions.
	Home string
}

// Start identifies the current run of the queue manager by the digits of its displayed start date
// and time. Every daemon reads the same text, whatever its own clock and zone. It is blank if the
// queue manager does not show its start.
func (s *Sample) Start() string {
	rows := s.Displayed[Display{Noun: "QMSTATUS"}]
	if len(rows) == 0 {
		return ""
	}
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, rows[0]["STARTDA"]+rows[0]["STARTTI"])
}

func (t *Turn) names() []string {
	names := []string{t.Owner, fmt.Sprintf("BEAT.%d", t.Beat)}
	if t.Locked { // older daemons expect the lock marker as the third name
		names = append(names, lockedMarker)
	}
	if t.Home != "" {
		names = append(names, homePrefix+t.Home)
	}
	if t.Start != "" { // older daemons expect the start as the last name
		names = append(names, startPrefix+t.Start)
	}
	return names
}

// TurnIn reads the lease record from the rows that the command Records returns. The zero Turn means
// that no daemon acts.
func TurnIn(rows []map[string]string) Turn {
	i := slices.IndexFunc(rows, func(r map[string]string) bool { return r["NAMELIST"] == leaseName })
	if i < 0 {
		return Turn{}
	}
	names := strings.Split(rows[i]["NAMES"], ",")
	if len(names) < 2 {
		return Turn{}
	}
	t := Turn{Owner: names[0], Host: strings.TrimSpace(rows[i]["DESCR"]), Locked: slices.Contains(names[2:], lockedMarker)}
	if _, err := fmt.Sscanf(names[1], "BEAT.%d", &t.Beat); err != nil {
		return Turn{}
	}
	for _, name := range names[2:] {
		if start, ok := strings.CutPrefix(name, startPrefix); ok {
			t.Start = start
		} else if home, ok := strings.CutPrefix(name, homePrefix); ok {
			t.Home = home
		}
	}
	return t
}

// ReadTurn reads only the lease record, so it does not wait for a repository as a sample does.
func (c *Conn) ReadTurn(ctx context.Context) (Turn, error) {
	rows, err := c.displayLease(ctx)
	return TurnIn(rows), err
}

// displayLease returns the lease record. A record that is damaged, or that the daemon may not display, counts
// as missing. Only a person can repair that, and the daemon must keep working until then. Samples report the
// cause.
func (c *Conn) displayLease(ctx context.Context) ([]map[string]string, error) {
	cmd := displayCommand("NAMELIST", leaseName)
	result, err := c.runOne(ctx, cmd)
	if err != nil {
		return nil, err
	}
	if r := RefusalOf(c.about.Name, cmd, result); r != nil && r.Reason != mqi.MQRC_NOT_AUTHORIZED && r.Reason != mqi.MQRC_OBJECT_DAMAGED {
		return nil, r
	}
	return Rows(result), nil
}

// TakeTurn overwrites the lease record. The zero Turn deletes it.
func (c *Conn) TakeTurn(ctx context.Context, t Turn) error {
	if t == (Turn{}) {
		return c.deleteNamelist(ctx, leaseName)
	}
	return c.defineNamelist(ctx, leaseName, t.Host, t.names(), true)
}

// CreateTurn writes the lease record unless one exists. If several daemons try at once, only one succeeds.
func (c *Conn) CreateTurn(ctx context.Context, t Turn) (created bool, err error) {
	err = c.defineNamelist(ctx, leaseName, t.Host, t.names(), false)
	if !errors.Is(err, ErrNotWritten) {
		return err == nil, err
	}
	// The message for "already exists" differs between platforms, so display the namelist instead.
	if rows, displayErr := c.displayLease(ctx); displayErr != nil || len(rows) > 0 {
		return false, displayErr
	}
	return false, err
}

// Locker holds a lock in the queue manager. The queue manager frees the lock
// when the connection ends for any reason.
type Locker interface {
	// Lock opens a queue exclusively. held is false while another program has it open.
	Lock(ctx context.Context, queue string) (held bool, err error)
	// Unlock closes the queue that Lock opened, if any.
	Unlock(ctx context.Context) error
}

// Lock takes the acting daemon's lock by opening a queue with the same name as the lease record. It defines
// the queue if necessary. supported is false if the connection does not support locks.
func (c *Conn) Lock(ctx context.Context) (held, supported bool, err error) {
	l := c.runner.Abilities().Locker
	if l == nil {
		return false, false, nil
	}
	held, err = l.Lock(ctx, leaseName)
	if mqi.ReasonOf(err) != mqi.MQRC_UNKNOWN_OBJECT_NAME {
		return held, true, err
	}
	result, err := c.runOne(ctx, withText(&mqsc.Command{Verb: "DEFINE", Noun: "QLOCAL", Name: leaseName, Params: []mqsc.Param{
		{Keyword: "DESCR", Values: []string{"held open by the situationd that acts here"}},
	}}))
	if err != nil {
		return false, true, err
	}
	held, err = l.Lock(ctx, leaseName) // try even if DEFINE failed: another daemon may have defined the queue
	if err != nil && result.Failed {
		err = fmt.Errorf("DEFINE QLOCAL(%s): %s", leaseName, Text(result))
	}
	return held, true, err
}

// Unlock frees the lock, if the connection holds it.
func (c *Conn) Unlock(ctx context.Context) error {
	if l := c.runner.Abilities().Locker; l != nil {
		return l.Unlock(ctx)
	}
	return nil
}
