package sampler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// maxBackoutNames limits the commands of one sample for the depths of backout queues. More names share a prefix.
	maxBackoutNames = 8
	// definitionsPause is how long the target of a backout queue's name, and the queues that share it, are remembered.
	definitionsPause = 10 * time.Minute
)

// backoutQueues reads the backout queues (BOQNAME) of the protected queues. A backout queue that
// the sample has anyway costs no command. Source.turn guards it.
type backoutQueues struct {
	depths map[string]int // at the last sample, by BOQNAME
	// detours has the names that are no local queue, or that the daemon may not display.
	detours map[string]detour
	// users counts, for each BOQNAME, the queues whose rejects reach the same local queue. The channels count as
	// one user of the dead-letter queue. It is read only once a backout queue has grown.
	users      map[string]int
	usersUntil time.Time
}

// detour is the target of an alias, or blank for a name whose depth cannot be read.
type detour struct {
	target string
	until  time.Time
}

// withBackouts returns the rows with their backout queues. It copies the rows before it changes one.
func (s *Source) withBackouts(ctx context.Context, conn backend.Conn, rows []sample.Row) []sample.Row {
	names, b := s.ruled.backouts, &s.backouts
	if len(names) == 0 || !s.isActing() {
		*b = backoutQueues{}
		s.backoutOf.Store(nil)
		return rows
	}
	depths := b.readDepths(ctx, conn, &s.table, slices.Compact(slices.Sorted(maps.Values(names))))
	if b.hasGrown(depths) && time.Now().After(b.usersUntil) {
		b.readUsers(ctx, conn, slices.Collect(maps.Keys(depths)))
	}
	b.depths = depths
	rows = slices.Clone(rows)
	readable := map[string]string{}
	for i := range rows {
		name := names[rows[i].Queue]
		if depth, isKnown := depths[name]; isKnown {
			rows[i].Backout = sample.Backout{Queue: name, Depth: depth, Shared: b.users[name] != 1}
			readable[rows[i].Queue] = b.localName(name)
		}
	}
	s.backoutOf.Store(&readable)
	return rows
}

// BackoutOf returns the local queue that gets the rejects of a queue, or "" if the last sample has not read one.
func (s *Source) BackoutOf(queue string) string {
	if readable := s.backoutOf.Load(); readable != nil {
		return (*readable)[queue]
	}
	return ""
}

// backoutName returns the BOQNAME of a local queue, or "".
func (t *table) backoutName(queue string) string {
	i := t.find(queue)
	if i < 0 || t.queues[i].Attributes == nil {
		return ""
	}
	if name := t.queues[i].Attributes.BoQName; name != queue {
		return name
	}
	return ""
}

// localDepth returns the depth of a local queue, if the table has it.
func (t *table) localDepth(queue string) (depth int, isKnown bool) {
	i := t.find(queue)
	if i < 0 || t.queues[i].Type != "QLOCAL" {
		return 0, false
	}
	return t.queues[i].CurDepth, !slices.Contains(t.rows[i].Missing, "CURDEPTH")
}

// readDepths returns the depths of the backout queues that it can read within lookTime.
func (b *backoutQueues) readDepths(ctx context.Context, conn backend.Conn, t *table, names []string) map[string]int {
	deadline := time.Now().Add(lookTime)
	maps.DeleteFunc(b.detours, func(_ string, d detour) bool { return time.Now().After(d.until) })
	depths := map[string]int{}
	unsampled := map[string][]string{} // the names that lead to each local queue
	for _, name := range names {
		local := name
		if d, ok := b.detours[name]; ok {
			local = d.target
		}
		if depth, isKnown := t.localDepth(local); isKnown {
			depths[name] = depth
		} else if local != "" {
			unsampled[local] = append(unsampled[local], name)
		}
	}
	for _, generic := range backend.NamesFor(ctx, conn, slices.Collect(maps.Keys(unsampled)), maxBackoutNames) {
		if !time.Now().Before(deadline) {
			break
		}
		rows, err := backend.Query(ctx, conn, "QLOCAL", generic, "CURDEPTH")
		if err != nil && !backend.IsRefusal(err) {
			break
		}
		for _, row := range rows {
			for _, name := range unsampled[row["QUEUE"]] {
				depths[name] = backend.NumberOrZero(row["CURDEPTH"])
			}
		}
		b.addDetours(ctx, conn, generic, unread(unsampled, generic, depths), err != nil)
	}
	return depths
}

// unread returns the names whose depth the inquiry for a generic name should have found.
func unread(unsampled map[string][]string, generic string, depths map[string]int) (missing []string) {
	for local, names := range unsampled {
		if _, isRead := depths[names[0]]; !isRead && ibmmq.Covers(generic, local) {
			missing = append(missing, names...)
		}
	}
	return missing
}

// addDetours looks for aliases with the missing names. It leaves the other names out of the next samples, because IBM MQ
// logs each refusal.
func (b *backoutQueues) addDetours(ctx context.Context, conn backend.Conn, generic string, missing []string, isRefused bool) {
	if len(missing) == 0 {
		return
	}
	until := time.Now().Add(forbiddenPause)
	targets := map[string]string{}
	if !isRefused {
		until = time.Now().Add(definitionsPause)
		aliases, _ := backend.Query(ctx, conn, "QALIAS", generic, "TARGET") // after a failure the names have no target
		for _, alias := range aliases {
			targets[alias["QUEUE"]] = strings.TrimSpace(alias["TARGET"])
		}
	}
	if b.detours == nil {
		b.detours = map[string]detour{}
	}
	for _, name := range missing {
		b.detours[name] = detour{targets[name], until}
	}
}

// hasGrown also reports messages that the first sample finds, because the advice for them depends on the users.
func (b *backoutQueues) hasGrown(depths map[string]int) bool {
	for name, depth := range depths {
		if depth > b.depths[name] {
			return true
		}
	}
	return false
}

// localName returns the local queue to which a BOQNAME leads.
func (b *backoutQueues) localName(name string) string { return cmp.Or(b.detours[name].target, name) }

// readUsers counts the queues that share each backout queue, also those that no rule watches.
func (b *backoutQueues) readUsers(ctx context.Context, conn backend.Conn, names []string) {
	inquiry := usersInquiry{conn: conn, locals: map[string]string{}}
	for _, name := range names {
		local := b.localName(name)
		inquiry.locals[name] = local
		inquiry.locals[local] = local
	}
	users, err := inquiry.count(ctx)
	if err != nil {
		return
	}
	b.usersUntil = time.Now().Add(definitionsPause)
	if inquiry.wasRefused {
		b.usersUntil = time.Now().Add(forbiddenPause)
	}
	b.users = map[string]int{}
	for _, name := range names {
		b.users[name] = users[b.localName(name)]
	}
}

// usersInquiry finds the users of some backout queues.
type usersInquiry struct {
	conn       backend.Conn
	locals     map[string]string // the local queue to which each of their names leads
	wasRefused bool
}

// count returns the number of users of each local queue.
func (u *usersInquiry) count(ctx context.Context) (map[string]int, error) {
	aliases, err := u.display(ctx, "QALIAS", "*", "TARGET", whereCovers("TARGET", slices.Collect(maps.Values(u.locals))))
	if err != nil {
		return nil, err
	}
	for _, row := range aliases {
		if local, isWanted := u.locals[strings.TrimSpace(row["TARGET"])]; isWanted {
			u.locals[row["QUEUE"]] = local
		}
	}
	queues, err := u.display(ctx, "QLOCAL", "*", "BOQNAME", whereCovers("BOQNAME", slices.Collect(maps.Keys(u.locals))))
	if err != nil {
		return nil, err
	}
	users := map[string]int{}
	for _, row := range queues {
		if local := u.locals[strings.TrimSpace(row["BOQNAME"])]; local != row["QUEUE"] { // a copy made with LIKE names itself
			users[local]++
		}
	}
	qmgr, err := u.display(ctx, "QMGR", "", "DEADQ", nil)
	for _, row := range qmgr {
		users[u.locals[strings.TrimSpace(row["DEADQ"])]]++
	}
	return users, err
}

// display accepts a refusal, whose answer has the objects that the daemon may display.
func (u *usersInquiry) display(ctx context.Context, noun, name, show string, where *mqsc.Where) ([]map[string]string, error) {
	rows, err := backend.QueryCommand(ctx, u.conn, &mqsc.Command{Verb: "DISPLAY", Noun: noun, Name: name, Show: []string{show}, Where: where})
	if err != nil && backend.IsRefusal(err) {
		u.wasRefused = true
		return rows, nil
	}
	return rows, err
}
