package ibmmq

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// When a server with hundreds of queues dies, each queue needs the same few inquiries, and the command server answers
// one at a time. Callers that wait with the same question therefore share one inquiry with a generic name. No answer
// is cached: the inquiry begins after each of its callers has asked.

// CostMeter measures how many replies take as long as an inquiry about one object.
type CostMeter interface{ RepliesPerCommand() int }

// usualRepliesPerCommand applies until a CostMeter has a figure.
const usualRepliesPerCommand = 4

func (c *Conn) repliesPerCommand() int {
	if meter := c.runner.Abilities().CostMeter; meter != nil {
		return cmp.Or(meter.RepliesPerCommand(), usualRepliesPerCommand)
	}
	return usualRepliesPerCommand
}

// catalog lists queues, such as those of the last sample, to estimate the length of an answer.
type catalog struct {
	// requested has the names that the sample could read without a refusal. A wider name could cause authority events.
	requested []string
	queues    []string // sorted
	aliases   []string // those of queues whose base costs a Look another command
	crowded   []string // the queues with more than fewHandles writers

	repliesPerCommand int
	silentShare       float64 // the part of queues that a filter keeps from replying
}

func newCatalog(sb *sampleBuilder, out *Sample) *catalog {
	refused := slices.Concat(sb.refusedQueues, sb.refusedStatus, sb.refusedHandles, sb.cluster.refusedQueues)
	c := &catalog{queues: make([]string, len(out.Queues)), repliesPerCommand: sb.conn.repliesPerCommand()}
	for i := range out.Queues {
		c.queues[i] = out.Queues[i].Name
		if out.Queues[i].OpProcs > fewHandles {
			c.crowded = append(c.crowded, c.queues[i])
		}
		if out.Queues[i].Type == "QALIAS" {
			c.aliases = append(c.aliases, c.queues[i])
		}
	}
	for _, name := range sb.names {
		if isPattern(name) && !slices.ContainsFunc(refused, func(r *Refusal) bool { return r.Name == name }) {
			c.requested = append(c.requested, name)
		}
	}
	return c
}

// widen returns the name that covers a queue, and saves most in reading the wanted queues. wanted is sorted.
func (c *catalog) widen(queue string, wanted []string) string {
	best, bestSaving := queue, 0.0
	for n := min(len(queue), maxNameLength-1); n >= 0 && anyCovers(c.requested, queue[:n]); n-- {
		if saving := c.saving(queue[:n], countPrefixed(wanted, queue[:n])); saving > bestSaving {
			best, bestSaving = queue[:n]+"*", saving
		}
	}
	return best
}

// saving returns the time, in replies, that a prefix saves in place of so many names.
func (c *catalog) saving(prefix string, names int) float64 {
	savedCommands := names - 1 - countPrefixed(c.aliases, prefix)
	replies := (1 - c.silentShare) * float64(countPrefixed(c.queues, prefix))
	return float64(savedCommands*c.repliesPerCommand) - replies
}

func countPrefixed(sorted []string, prefix string) int {
	rest := sorted[sort.SearchStrings(sorted, prefix):]
	return sort.Search(len(rest), func(i int) bool { return !strings.HasPrefix(rest[i], prefix) })
}

func anyCovers(names []string, queue string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return Covers(name, queue) })
}

// sharer lines up the callers of each question. The zero value is ready.
type sharer[T any] struct {
	mu    sync.Mutex
	lines map[string]*line[T] // by question; only those with a caller
}

type line[T any] struct {
	turn    chan struct{} // a lock, held during an inquiry
	waiting []*caller[T]
}

type caller[T any] struct {
	queues   []string
	answer   T
	answered chan struct{} // closed once answer is set
}

// ask returns an answer that covers the queues, and perhaps others. The caller must not change it. An error is not
// shared, because it may come from the context of one caller.
func (s *sharer[T]) ask(ctx context.Context, known *catalog, question string, queues []string, inquire func(names []string) (T, error)) (answer T, err error) {
	self := &caller[T]{queues: queues, answered: make(chan struct{})}
	l := s.join(question, self)
	defer s.leave(question, self)
	select {
	case <-self.answered:
		return self.answer, nil
	case <-ctx.Done():
		return answer, ctx.Err()
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	}
	if self.isAnswered() {
		return self.answer, nil
	}
	names, served := planInquiry(known, self, s.unanswered(l))
	if answer, err = inquire(names); err != nil {
		return answer, err
	}
	for _, c := range served {
		c.answer = answer
		close(c.answered)
	}
	return answer, nil
}

func (c *caller[T]) isAnswered() bool {
	select {
	case <-c.answered:
		return true
	default:
		return false
	}
}

func (s *sharer[T]) join(question string, c *caller[T]) *line[T] {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lines == nil {
		s.lines = map[string]*line[T]{}
	}
	l := s.lines[question]
	if l == nil {
		l = &line[T]{turn: make(chan struct{}, 1)}
		s.lines[question] = l
	}
	l.waiting = append(l.waiting, c)
	return l
}

func (s *sharer[T]) leave(question string, c *caller[T]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.lines[question]
	l.waiting = slices.DeleteFunc(l.waiting, func(other *caller[T]) bool { return other == c })
	if len(l.waiting) == 0 {
		delete(s.lines, question)
	}
}

func (s *sharer[T]) unanswered(l *line[T]) []*caller[T] {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.waiting), (*caller[T]).isAnswered)
}

// planInquiry returns the names for the inquiry of the first caller, and the waiting callers that it serves.
func planInquiry[T any](known *catalog, first *caller[T], waiting []*caller[T]) (names []string, served []*caller[T]) {
	wanted := queuesOf(waiting)
	for _, queue := range first.queues {
		names = append(names, known.widen(queue, wanted))
	}
	names = withoutCovered(names)
	isLeftOut := func(queue string) bool { return !anyCovers(names, queue) }
	served = slices.DeleteFunc(waiting, func(c *caller[T]) bool { return slices.ContainsFunc(c.queues, isLeftOut) })
	if len(names) >= len(queuesOf(served)) { // no command is saved
		return first.queues, []*caller[T]{first}
	}
	return names, served
}

func queuesOf[T any](callers []*caller[T]) []string {
	var queues []string
	for _, c := range callers {
		queues = append(queues, c.queues...)
	}
	slices.Sort(queues)
	return slices.Compact(queues)
}

// catalogFor returns the catalog if inquiries about the queues may be shared, or else nil. Only connections through
// the library share: the others move no messages, and mqweb answers several commands at a time.
func (c *Conn) catalogFor(queues ...string) *catalog {
	known := c.catalog.Load()
	if known == nil || c.Library() == nil || len(queues) == 0 {
		return nil
	}
	for _, queue := range queues {
		if _, found := slices.BinarySearch(known.queues, queue); !found {
			return nil
		}
	}
	return known
}

// displayAnswer is the result of a DISPLAY for an exact or generic name.
type displayAnswer struct {
	name   string
	result mqsc.Result
}

// runSharing runs a command. The DISPLAY of one queue may share its inquiry with others.
func (c *Conn) runSharing(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	named := func(name string) *mqsc.Command {
		copied := *cmd
		copied.Name = name
		return withText(&copied)
	}
	known := c.catalogFor(cmd.Name)
	if known == nil || !listsEveryQueue(cmd) {
		return c.runOne(ctx, named(cmd.Name))
	}
	answer, err := c.displays.ask(ctx, known, named("*").Text, []string{cmd.Name}, func(names []string) (displayAnswer, error) {
		result, err := c.runOne(ctx, named(names[0]))
		return displayAnswer{names[0], result}, err
	})
	if err != nil || answer.name == cmd.Name {
		return answer.result, err
	}
	own := responsesAbout(answer.result, cmd.Name)
	if answer.result.Failed || len(own) == 0 { // only an inquiry by name gives the reason
		return c.runOne(ctx, named(cmd.Name))
	}
	return mqsc.Result{Responses: own}, nil
}

// listsEveryQueue reports whether a command is a DISPLAY that has a response for each queue of its name.
func listsEveryQueue(cmd *mqsc.Command) bool {
	selects := cmd.Where != nil || len(cmd.Params) > 0
	return cmd.Verb == "DISPLAY" && !selects && slices.Contains([]string{"QLOCAL", "QALIAS", "QSTATUS", "QCLUSTER"}, cmd.Noun)
}

// responsesAbout returns copies of the responses about one queue.
func responsesAbout(result mqsc.Result, queue string) []mqsc.Response {
	var own []mqsc.Response
	for _, r := range result.Responses {
		if r.Value("QUEUE") == queue {
			r.Fields = slices.Clone(r.Fields)
			own = append(own, r)
		}
	}
	return own
}

// SharedLook is Look for callers that ask about many queues at once. The sample may have other queues too, and the
// caller must not change it if another caller can have the same need.
func (c *Conn) SharedLook(ctx context.Context, need Need) (*Sample, error) {
	queues := need.Queues
	known := c.catalogFor(queues...)
	if known == nil {
		return c.Look(ctx, need)
	}
	need.Queues = nil
	return c.looks.ask(ctx, known, fmt.Sprint(need), queues, func(names []string) (*Sample, error) {
		need.Queues = names
		return c.Look(ctx, need)
	})
}
