package accept

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/local"
)

// Names of the test's objects. mark is their DESCR, which distinguishes them from a user's.
const (
	testPrefix   = "SITD.TEST."
	lowerQueue   = testPrefix + "LOWER"
	statusQueue  = testPrefix + "STATUS"
	moveQueue    = testPrefix + "MOVE"
	routeQueue   = testPrefix + "ROUTE"
	bindQueue    = testPrefix + "BIND"
	aliasQueue   = testPrefix + "ALIAS"
	baseQueue    = testPrefix + "BASE"
	manyPrefix   = testPrefix + "MANY."
	timedPrefix  = testPrefix + "TIMED."
	listName     = testPrefix + "LIST"
	recordPrefix = "SITD.LOWERED." + testPrefix
	mark         = "made by situationd accept"
)

// object is an object of the test on one queue manager.
type object struct {
	site       *Site
	noun, name string
}

func (o object) String() string { return o.noun + "('" + o.name + "')" }

func (o object) command(ctx context.Context, verb, attributes string) error {
	_, err := o.site.Command(ctx, strings.TrimSpace(verb+" "+o.String()+" "+attributes))
	return err
}

var inUseID = regexp.MustCompile(`\b(AMQ8148|CSQM101)[IE]?\b`)

// isInUse reports whether a command failed because its object is open. That is normal: a receiving channel
// keeps a queue open after delivering to it, even while the channel is idle.
func isInUse(err error) bool { return err != nil && inUseID.MatchString(err.Error()) }

// track registers an object for removal.
func (r *run) track(o object) {
	if !r.tracked[o] {
		r.tracked[o] = true
		r.made = append(r.made, o)
	}
}

// adoptLeftovers registers the objects of earlier tests for removal, even if this test does not need them.
func (r *run) adoptLeftovers(ctx context.Context, site *Site) error {
	for _, kind := range [][2]string{{"QLOCAL", "QUEUE"}, {"QALIAS", "QUEUE"}, {"NAMELIST", "NAMELIST"}} {
		noun, key := kind[0], kind[1]
		rows, err := site.Command(ctx, "DISPLAY "+noun+"('"+testPrefix+"*') DESCR")
		if err != nil {
			return err
		}
		for _, row := range rows {
			if row["DESCR"] == mark {
				r.track(object{site, noun, row[key]})
			}
		}
	}
	return deleteRecords(ctx, site)
}

// create defines an object and registers it for removal. It replaces an object left by an earlier test, and
// fails if a user's object has that name.
func (r *run) create(ctx context.Context, o object, attributes string) error {
	err := o.delete(ctx)
	if err != nil && !isInUse(err) {
		return err
	}
	r.track(o) // before the command, whose reply may be lost
	attributes = "DESCR('" + mark + "') " + attributes
	if err == nil {
		return o.command(ctx, "DEFINE", attributes)
	}
	r.reused = append(r.reused, o.name+" on "+o.site.Name)
	return o.reuse(ctx, attributes)
}

// reuse resets an object that cannot be deleted because it is open: it sets the attributes and removes the
// messages.
func (o object) reuse(ctx context.Context, attributes string) error {
	err := o.command(ctx, "DEFINE", attributes+" REPLACE")
	if isInUse(err) && o.noun == "QALIAS" { // IBM MQ accepts the TARGET of an open alias only with FORCE
		err = o.command(ctx, "ALTER", attributes+" PUT(ENABLED) GET(ENABLED) CLUSNL(' ') CLWLRANK(0) FORCE")
	}
	if err != nil {
		return err
	}
	return o.purge(ctx)
}

// purge gets all messages of a local queue. CLEAR QLOCAL would fail while the queue is open.
func (o object) purge(ctx context.Context) error {
	if o.noun != "QLOCAL" {
		return nil
	}
	row, err := attributes(ctx, o.site, o.name, "CURDEPTH")
	switch {
	case err != nil || row["CURDEPTH"] == "0":
		return err
	case o.site.Connect == nil:
		return fmt.Errorf("%s on %s is open and has messages, which this kind of connection cannot get; end the program or channel that has it open", o.name, o.site.Name)
	}
	err = withConn(ctx, o.site, func(conn local.Conn) error {
		_, err := takeAll(ctx, conn, o.name)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot empty %s on %s: %w", o.name, o.site.Name, err)
	}
	return nil
}

func (o object) delete(ctx context.Context) error {
	rows, err := o.site.Command(ctx, "DISPLAY "+o.String()+" DESCR")
	if err != nil || len(rows) == 0 {
		return err
	}
	if rows[0]["DESCR"] != mark {
		return fmt.Errorf("%s has a %s that this test did not make", o.site.Name, o)
	}
	if o.noun == "QLOCAL" {
		return o.command(ctx, "DELETE", "PURGE")
	}
	return o.command(ctx, "DELETE", "")
}

// retire deletes an object. If the object is open, retire removes it from the cluster instead and returns a
// note.
func (o object) retire(ctx context.Context) (note string, err error) {
	if err := o.delete(ctx); !isInUse(err) {
		return "", err
	}
	note = o.name + " on " + o.site.Name
	if o.noun == "NAMELIST" {
		return note, nil
	}
	if err := o.command(ctx, "ALTER", "CLUSTER(' ') CLUSNL(' ') GET(ENABLED)"); err != nil {
		return "", err
	}
	if err := o.purge(ctx); err != nil { // the messages harm nothing, and the next test tries again
		note += " (" + err.Error() + ")"
	}
	return note, nil
}

// deleteRecords deletes the daemon's records of lowered test queues. Records remain if a test ends while a
// queue is lowered, and would make the next daemon restore a newly defined queue.
func deleteRecords(ctx context.Context, site *Site) error {
	rows, err := site.Command(ctx, "DISPLAY NAMELIST('"+recordPrefix+"*') DESCR")
	errs := []error{err}
	for _, row := range rows {
		if err := (object{site, "NAMELIST", row["NAMELIST"]}).command(ctx, "DELETE", ""); !isInUse(err) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// remove tries again to undo a suspension, stops the daemon and deletes all test objects. Each deletion has its own time limit, since there may
// be thousands. Once a queue manager fails to answer, its remaining objects are skipped.
func (r *run) remove(ctx context.Context) (string, error) {
	_, resumeErr := suspender{r}.resume(ctx)
	errs, silent := []error{resumeErr, r.Daemon.Stop()}, map[*Site]bool{}
	var open []string
	for _, o := range slices.Backward(r.made) {
		if silent[o.site] {
			continue
		}
		deleting, cancel := context.WithTimeout(ctx, r.Patience)
		note, err := o.retire(deleting)
		if err != nil && !messageID.MatchString(err.Error()) { // a SIGTERM may also have ended the helper
			note, err = o.retire(deleting)
		}
		if note != "" && r.interrupted && o.noun == "QLOCAL" { // the handle of a killed reader may linger
			_ = r.within(deleting, longestLinger, "unread", o.hasReaders(deleting, "0")) // retire reports a queue that stays open
			note, err = o.retire(deleting)
		}
		cancel()
		if err != nil {
			errs = append(errs, err)
			silent[o.site] = !messageID.MatchString(err.Error())
		} else if note != "" {
			open = append(open, note)
		}
	}
	if r.Records && !silent[r.Site] && len(r.made) > 0 {
		deleting, cancel := context.WithTimeout(ctx, r.Patience)
		defer cancel()
		errs = append(errs, deleteRecords(deleting, r.Site))
	}
	if len(open) > 0 {
		return "not deleted, because a receiving channel keeps them open: " + strings.Join(open, ", ") +
			"; these objects are in no cluster, and the next test reuses or deletes them", errors.Join(errs...)
	}
	return "nothing of the test is left", errors.Join(errs...)
}
