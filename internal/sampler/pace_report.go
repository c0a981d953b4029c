package sampler

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// slowdowns lists the values that are read less often than the rules ask.
func (s *Source) slowdowns() (list []apitype.Slowdown) {
	if a := &s.alerts; a.isApart && a.interval() > a.every {
		list = append(list, apitype.Slowdown{
			Text: "the queues of rules that only alert are sampled about every " + roughly(a.interval()) + ", so that they do not delay the rules that act",
		})
	}
	for _, a := range s.channels.wanted {
		if a.isLong && !a.fitsSample() && !a.onlyOnce {
			list = append(list, a.slowdown())
		}
	}
	if text := s.unlistedText(); text != "" {
		list = append(list, apitype.Slowdown{Text: text, Fix: unlistedFix})
	}
	return list
}

const unlistedFix = "use connect: mqi with a user who may inquire the names of queues, or watch fewer queues"

// unlistedText describes inquiries that use prefixes without regard to their cost, or returns "". runmqsc and mqweb
// never list names, so they are worth a remark only after a slow sample.
func (s *Source) unlistedText() string {
	conn, isIBM := s.conn.(*ibmmq.Conn)
	if !isIBM {
		return ""
	}
	err := cmp.Or(conn.CoverError(), s.patterns.err)
	matters := conn.Library() != nil || s.prefixes.isWanted
	if err == nil || !matters {
		return ""
	}
	return "the names of the queues cannot be listed (" + err.Error() + "), so the daemon asks for prefixes, which may cover many other queues"
}

// logUnlisted logs that text when it is new. The status lacks it while no sample succeeds.
func (s *Source) logUnlisted() {
	if text := s.unlistedText(); text != "" && text != s.pace.loggedUnlisted {
		s.link.Logger().Warn(text, "fix", unlistedFix)
		s.pace.loggedUnlisted = text
	}
}

func (a *channelAnswer) slowdown() apitype.Slowdown {
	times := " are read about every " + roughly(channelShare*a.took) + "; that takes " + roughly(a.took) + ", and delays the rules that act"
	switch {
	case a.Noun == allChannels.Noun:
		return apitype.Slowdown{Text: "the definitions of channels" + times}
	case a.onlyClientMetrics:
		return apitype.Slowdown{Text: "client connections" + times, Fix: "set http.client_metrics to false in the configuration file"}
	}
	return apitype.Slowdown{Text: "client connections" + times, Fix: `name the channels in their rules, or add CHLTYPE != "SVRCONN" to the formulas`}
}

func roughly(d time.Duration) string {
	if d < 2*time.Minute {
		return wording.Duration(d.Round(time.Second))
	}
	return wording.Duration(d.Round(time.Minute))
}

// Burden is the part of the samples that costs most.
type Burden struct {
	Group sample.Group // of queues or channels; blank if unknown
	Name  string       // exact or generic
	// Timeout is set if the queue manager answers short commands, but the samples exceed this limit.
	Timeout time.Duration
}

// Burden returns the costliest part of the last sample of IBM MQ.
func (s *Source) Burden() Burden {
	if b := s.burden.Load(); b != nil {
		return *b
	}
	return Burden{}
}

// groupOfNoun has the inquiries whose answers grow with the queue manager.
var groupOfNoun = map[string]sample.Group{
	"QLOCAL": sample.GroupQueue, "QALIAS": sample.GroupQueue, "QSTATUS": sample.GroupQueue, "QCLUSTER": sample.GroupQueue,
	"CHANNEL": sample.GroupChannel, "CHSTATUS": sample.GroupChannel,
}

func timeForQueues(taken *ibmmq.Sample) (sum time.Duration) {
	for d, took := range taken.Took {
		if groupOfNoun[d.Noun] == sample.GroupQueue {
			sum += took
		}
	}
	return sum
}

// burdenOf returns the name whose inquiries took longest. A wider name is not to blame if one of the urgent names
// has most of its queues.
func burdenOf(taken *ibmmq.Sample, urgent []string) *Burden {
	sums := map[Burden]time.Duration{}
	for d, took := range taken.Took {
		if group, ok := groupOfNoun[d.Noun]; ok {
			sums[Burden{Group: group, Name: d.Name}] += took
		}
	}
	var most Burden
	for b := range sums {
		if sums[b] > sums[most] || (sums[b] == sums[most] && b.Name < most.Name) {
			most = b
		}
	}
	for _, name := range ibmmq.Generic(urgent, ibmmq.MaxNames) {
		if most.Group == sample.GroupQueue && 2*countCovered(taken.Queues, name) > len(taken.Queues) {
			most.Name = name
		}
	}
	return &most
}

func countCovered(queues []ibmmq.Queue, generic string) (n int) {
	for i := range queues {
		if ibmmq.Covers(generic, queues[i].Name) {
			n++
		}
	}
	return n
}

// likelyBurden returns the widest name of a sample that has not ended.
func (s *Source) likelyBurden(need *ibmmq.Need) Burden {
	queues := need.Queues
	if s.alerts.canList { // many queues of rules that only alert would have left the sample
		queues = s.alerts.sampled
	}
	var candidates []Burden
	for _, name := range ibmmq.Generic(queues, ibmmq.MaxNames) {
		candidates = append(candidates, Burden{Group: sample.GroupQueue, Name: name})
	}
	for _, d := range need.Displays {
		if d.Noun == allChannelStatus.Noun && (d.Name != "*" || !need.NoClients) {
			candidates = append(candidates, Burden{Group: sample.GroupChannel, Name: d.Name})
		}
	}
	narrowness := func(b Burden) int {
		if isPattern(b.Name) {
			return len(b.Name)
		}
		return math.MaxInt32
	}
	if len(candidates) == 0 {
		return Burden{}
	}
	return slices.MinFunc(candidates, func(a, b Burden) int { return narrowness(a) - narrowness(b) })
}

// errTooLarge marks a sample that ran out of time on a queue manager that answers.
var errTooLarge = errors.New("the queue manager answers, but the sample takes too long")

// timeouts distinguishes samples that are too large from a queue manager that hangs.
type timeouts struct {
	hasOccurred bool   // since the last good sample
	answers     int    // short commands in a row that got their answer after a timeout
	asked       Burden // see likelyBurden
}

// answersToBlameSample is above one, because another program's long command may have ended just before a sample's limit.
const answersToBlameSample = 2

// checkAnswers sends a short command after a timeout.
func (t *timeouts) checkAnswers(ctx context.Context, conn *ibmmq.Conn) {
	if !t.hasOccurred {
		return
	}
	t.answers++
	if _, err := backend.QueryOne(ctx, conn, "QMGR", "", "CMDLEVEL"); err != nil {
		t.answers = 0
	}
}
