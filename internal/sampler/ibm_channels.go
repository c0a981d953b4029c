package sampler

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// maxChannelNames limits the commands for the channels that rules name.
	maxChannelNames = 8
	// An answer with at most fewReplies is never long. If it is slow, every command is.
	fewReplies = 50
)

// channelAnswers has the inquiries about channels whose answers may be long: the definitions, and the status of client
// connections. The status of the other channels is part of every sample.
type channelAnswers struct {
	noClientMetrics bool
	refusesFilter   bool
	wanted          []*channelAnswer // those about all channels come first
	started         int64            // of the queue manager, at the last sample
}

// channelAnswer is one inquiry with its last answer.
type channelAnswer struct {
	ibmmq.Display
	isUrgent          bool // a rule needs it in every sample
	onlyClientMetrics bool // it reads the clients, and no rule needs that
	onlyOnce          bool // the rules have their channels by name, so a long answer need not be repeated

	isMeasured, isLong bool
	isUnused           bool // it was read for the next sample
	timeouts           int  // in a row
	took, gap          time.Duration
	at, dueAt          time.Time // at is zero without an answer
	rows               []map[string]string
	err                error // a refusal, or the reason why there is no answer
}

// want sets the inquiries that the rules and the metrics need.
func (c *channelAnswers) want(n *rule.Needs, metrics bool) {
	before := c.wanted
	c.wanted = nil
	add := func(d ibmmq.Display) *channelAnswer {
		a := cmp.Or(answerTo(before, d), &channelAnswer{Display: d, dueAt: time.Now()})
		a.isUrgent = slices.Contains(ibmmq.Generic(n.UrgentChannels, maxChannelNames), d.Name)
		c.wanted = append(c.wanted, a)
		return a
	}
	defined, clients := channelNames(n.ChannelNames, n.UrgentChannels), channelNames(n.ClientNames, n.UrgentChannels)
	if n.Channels || metrics {
		a := add(allChannels)
		a.onlyOnce = !metrics && !slices.Contains(defined, "*")
		a.isUrgent = a.isUrgent && slices.Contains(defined, "*")
	}
	needsStatus := n.Channels || n.QMgr || metrics
	forRules := slices.Contains(clients, "*") || (c.refusesFilter && needsStatus)
	if forRules || (metrics && !c.noClientMetrics) {
		a := add(allChannelStatus)
		a.onlyClientMetrics = !forRules
		a.isUrgent = a.isUrgent && forRules
	}
	if c.refusesFilter {
		clients = defined
	}
	for _, name := range defined {
		if name != "*" {
			add(ibmmq.Display{Noun: allChannels.Noun, Name: name})
		}
	}
	for _, name := range clients {
		if name != "*" {
			add(ibmmq.Display{Noun: allChannelStatus.Noun, Name: name})
		}
	}
}

// channelNames returns the generic names for some names of rules. The urgent ones stay, even if others cover them.
func channelNames(names, urgent []string) []string {
	kept := slices.DeleteFunc(ibmmq.Generic(urgent, maxChannelNames), func(generic string) bool {
		return !slices.ContainsFunc(ibmmq.Generic(names, len(names)), func(name string) bool {
			return ibmmq.Covers(generic, name) || ibmmq.Covers(name, generic)
		})
	})
	all := slices.Concat(ibmmq.Generic(names, maxChannelNames), kept)
	slices.Sort(all)
	return slices.Compact(all)
}

func answerTo(list []*channelAnswer, d ibmmq.Display) *channelAnswer {
	if i := slices.IndexFunc(list, func(a *channelAnswer) bool { return a.Display == d }); i >= 0 {
		return list[i]
	}
	return nil
}

// fitsSample reports whether the inquiry is part of each sample.
func (a *channelAnswer) fitsSample() bool { return a.isUrgent || (a.isMeasured && !a.isLong) }

// isCovered reports whether each sample has the channels of an inquiry by name anyway.
func (c *channelAnswers) isCovered(a *channelAnswer) bool {
	all := answerTo(c.wanted, ibmmq.Display{Noun: a.Noun, Name: "*"})
	return all != nil && all != a && all.fitsSample()
}

// due returns the inquiries to make before the next sample.
func (c *channelAnswers) due(now time.Time) []*channelAnswer {
	return slices.DeleteFunc(slices.Clone(c.wanted), func(a *channelAnswer) bool {
		isSampled, isDone := a.fitsSample() || c.isCovered(a), a.onlyOnce && a.isLong
		return isSampled || isDone || now.Before(a.dueAt)
	})
}

// addTo adds the inquiries to a sample that fit it, or else all of them.
func (c *channelAnswers) addTo(need *ibmmq.Need, onlyFitting bool) {
	for _, a := range c.wanted {
		a.isUrgent = a.isUrgent || !onlyFitting
		if a.fitsSample() && !a.isUnused && !c.isCovered(a) {
			need.Displays = append(need.Displays, a.Display)
		}
	}
	if !slices.Contains(need.Displays, allChannelStatus) && !c.refusesFilter {
		need.Displays = append(need.Displays, allChannelStatus)
		need.NoClients = true
	}
}

// dropFilterIfRefused reports whether the queue manager has refused to leave out the clients.
func (c *channelAnswers) dropFilterIfRefused(need *ibmmq.Need, sample *ibmmq.Sample) bool {
	_, err := sample.Rows(allChannelStatus)
	isRefused := need.NoClients && backend.RefusesFilter(err)
	c.refusesFilter = c.refusesFilter || isRefused
	return isRefused
}

// read makes the inquiry outside of a sample.
func (a *channelAnswer) read(ctx context.Context, conn *ibmmq.Conn) error {
	at := time.Now()
	sample, err := conn.Look(ctx, ibmmq.Need{Displays: []ibmmq.Display{a.Display}, Brief: true})
	if err == nil {
		a.store(sample, at)
		a.isUnused = true
		return nil
	}
	a.at = time.Time{}
	a.rows = nil
	a.err = err
	a.took = time.Since(at)
	if a.took > slowTime {
		// The queue manager may just have hung, so only the second timeout shows that the answer is too long.
		a.timeouts++
		a.dueAt = time.Now().Add(failurePause)
	}
	if a.timeouts > 1 {
		a.isLong = true
		a.dueAt = at.Add(channelShare * a.took)
	}
	return err
}

func (a *channelAnswer) store(sample *ibmmq.Sample, at time.Time) {
	a.rows, a.err = sample.Rows(a.Display)
	a.took = sample.Took[a.Display]
	a.gap = 0
	if !a.at.IsZero() {
		a.gap = min(at.Sub(a.at), a.dueAt.Sub(a.at)+maxAnswerDelay)
	}
	a.at, a.dueAt = at, at.Add(channelShare*a.took)
	a.isMeasured, a.timeouts = true, 0
	a.isLong = a.took > slowTime && len(a.rows) > fewReplies
}

// record keeps the answers that a sample has. Those from before a restart of the queue manager are due again.
func (c *channelAnswers) record(sample *ibmmq.Sample, need *ibmmq.Need, at time.Time) {
	hasRestarted := c.started != 0 && sample.Started != c.started
	c.started = sample.Started
	for _, a := range c.wanted {
		isFiltered := need.NoClients && a.Display == allChannelStatus
		switch {
		case slices.Contains(need.Displays, a.Display) && !isFiltered:
			a.store(sample, at)
		case hasRestarted && !a.isUnused && a.Noun == allChannelStatus.Noun:
			*a = channelAnswer{Display: a.Display, dueAt: at}
		}
		a.isUnused = false
	}
}

// doubt takes the short answers out of the samples, because they may have grown.
func (c *channelAnswers) doubt() {
	for _, a := range c.wanted {
		if !a.isLong {
			a.isMeasured = false
			a.at = time.Time{}
			a.rows = nil
		}
	}
}

// newestAbout returns the last answer of one kind that covers a channel, or nil.
func (c *channelAnswers) newestAbout(noun, channel string) (newest *channelAnswer) {
	for _, a := range c.wanted {
		covers := a.Noun == noun && !a.at.IsZero() && ibmmq.Covers(a.Name, channel)
		if covers && (newest == nil || a.at.After(newest.at)) {
			newest = a
		}
	}
	return newest
}

// merged returns the newest rows of one kind for each channel.
func (c *channelAnswers) merged(noun string) (out inquiryResult) {
	for _, a := range c.wanted {
		if a.Noun != noun || c.isCovered(a) {
			continue
		}
		out.refused = out.refused || backend.IsRefusal(a.err)
		for _, row := range a.rows {
			if c.newestAbout(noun, row["CHANNEL"]) == a {
				out.rows = append(out.rows, row)
			}
		}
	}
	return out
}

// definitions returns the definitions of all channels.
func (c *channelAnswers) definitions() inquiryResult {
	out := c.merged(allChannels.Noun)
	out.refused = out.refused || c.newestAbout(allChannels.Noun, "*") == nil
	out.unusable = out.refused && len(out.rows) == 0
	return out
}

// status returns the status of the channels between queue managers, and of the clients as far as they were read.
func (c *channelAnswers) status(sample *ibmmq.Sample, need *ibmmq.Need) inquiryResult {
	out := c.merged(allChannelStatus.Noun)
	if need.NoClients {
		others := resultOf(sample, allChannelStatus)
		clients := slices.DeleteFunc(out.rows, func(row map[string]string) bool { return !backend.IsClient(row) })
		out.rows = slices.Concat(slices.DeleteFunc(others.rows, backend.IsClient), clients)
		out.refused = out.refused || others.refused
	} else if c.newestAbout(allChannelStatus.Noun, "*") == nil {
		out.refused = true
	}
	out.unusable = out.refused && len(out.rows) == 0
	return out
}

// statusTime returns the answer from an earlier time that has a channel's status, or nil if the status is current.
// isKnown is false if no answer has it. c may be nil.
func (c *channelAnswers) statusTime(channel string, isClient bool) (earlier *channelAnswer, isKnown bool) {
	if c == nil || (!isClient && !c.refusesFilter) {
		return nil, true
	}
	a := c.newestAbout(allChannelStatus.Noun, channel)
	if a == nil || a.fitsSample() {
		return nil, a != nil
	}
	return a, true
}

// stamp marks a row with the time of its channel's status, or marks some attributes as missing.
func (c *channelAnswers) stamp(row *sample.Row, channel string, isClient bool, attributes []string) {
	earlier, isKnown := c.statusTime(channel, isClient)
	if !isKnown {
		row.Missing = append(row.Missing, attributes...)
	}
	if earlier != nil {
		row.ReadAt, row.ReadEvery = earlier.at.UnixMilli(), earlier.gap
	}
}

// timeOf returns the time at which a channel's status was read, in a sample of the given time.
func (c *channelAnswers) timeOf(channel string, isClient bool, sampledAt time.Time) time.Time {
	if earlier, _ := c.statusTime(channel, isClient); earlier != nil {
		return earlier.at
	}
	return sampledAt
}

// failures returns the refusals and the other errors of the inquiries.
func (c *channelAnswers) failures() (refused []ibmmq.Refusal, problems []string) {
	for _, a := range c.wanted {
		var refusal *ibmmq.Refusal
		switch {
		case a.err == nil, c.isCovered(a):
		case errors.As(a.err, &refusal):
			refused = append(refused, *refusal)
		default:
			problems = append(problems, "cannot read channels: "+a.err.Error())
		}
	}
	return refused, problems
}
