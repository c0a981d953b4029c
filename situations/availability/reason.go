package availability

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// Reason explains the state of an instance. Assessment.String has the text of each.
type Reason uint8

// The reasons why an instance is served, behind and unserved.
const (
	NotAssessed Reason = iota

	ReaderOpen
	RecentGet
	PollingReader
	Triggered

	SlowReader
	SeldomPoll
	HalfFull
	OthersIdle // `to_idle` or `max_job` has lowered the instance

	NoReader
	ReaderLeft // the pulse has seen a steady reader leave
	GetDisabled
	OldWithoutReader
	HungReader
	MissedPoll
	TriggerStartedNone
)

// bestState returns the best state that an instance can have for this reason.
func (r Reason) bestState() sample.ServiceState {
	switch r {
	case ReaderOpen, RecentGet, PollingReader, Triggered:
		return keepsUp
	case SlowReader, SeldomPoll, HalfFull, OthersIdle:
		return behind
	case NoReader, ReaderLeft, GetDisabled, OldWithoutReader, HungReader, MissedPoll, TriggerStartedNone:
		return unserved
	case NotAssessed:
	}
	return ""
}

// String describes why the instance has its state.
func (a *Assessment) String() string {
	text := a.describeReason()
	if a.State == busy && a.Backlog.Wait > 0 {
		text += "; the oldest message has waited " + formatAge(a.Backlog.Wait)
	}
	if limit := a.Backlog.Expiry.String(); limit != "" {
		text += "; " + limit
	}
	if a.Backlog.Leftovers > 0 {
		text += "; no reader asks for " + wording.Count(a.Backlog.Leftovers, "old message")
	}
	if a.ToIdle.IsPaused() {
		text += "; to_idle pauses, because it has lowered this instance too often"
	}
	if a.ToIdle.MaxJobBudgetUsed >= LoweringBudget {
		text += "; max_job pauses, because it has lowered this instance too often"
	}
	if a.Failure.IsOn() {
		text += fmt.Sprintf("; the backout queue %s has gained %s, while that of another instance has not", a.Failure.Queue, wording.Count(a.Failure.Rejects, "message"))
	}
	if a.HeldGets.IsOn() {
		text += fmt.Sprintf("; %s got messages up to %s ago, without a commit", wording.Count(a.HeldGets.Connections, "connection"), formatAge(a.HeldGets.For))
	}
	return text
}

func formatAge(d time.Duration) string { return yamlfile.FormatDuration(d.Truncate(ageRounding)) }

func (a *Assessment) describeReason() string {
	age := formatAge(a.Backlog.Wait)
	switch a.Reason {
	case ReaderOpen:
		return "an application has the queue open for input"
	case RecentGet:
		return "an application got a message since the last sample"
	case PollingReader:
		return "a reader polls the queue between samples, and no message has waited too long"
	case Triggered:
		return "the queue is triggered, so it needs no reader"
	case SlowReader:
		if a.Latest.hasReturningBacklog() {
			return "the reader keeps backing out or releasing the same messages: the oldest has waited " + age
		}
		return "the reader does not keep up: the oldest message has waited " + age
	case SeldomPoll:
		return fmt.Sprintf("the reader polls only about every %s: the oldest message has waited %s", yamlfile.FormatDuration(a.Pattern.Period), age)
	case HalfFull:
		return fmt.Sprintf("the reader does not keep up: %s, and MAXDEPTH is %d", wording.CountAs(a.Backlog.Count, "message waits", "messages wait"), a.Latest.MaxDepth)
	case OthersIdle:
		return a.describeToIdle()
	case ReaderLeft:
		return "the reader has left: no application has the queue open for input"
	case NoReader:
		return "no application has the queue open for input, and none got a message since the last sample"
	case GetDisabled:
		return "GET is disabled"
	case OldWithoutReader:
		return fmt.Sprintf("the oldest message has waited %s, and no application reads", age)
	case HungReader:
		return "the reader hangs, or asks for none of the waiting messages: it has the queue open, and got none"
	case MissedPoll:
		return "the polling reader did not come in its usual time"
	case TriggerStartedNone:
		return fmt.Sprintf("the oldest message has waited %s, and the trigger has started no reader", age)
	case NotAssessed:
	}
	return "no sample shows the readers and the depth"
}

func (a *Assessment) describeToIdle() string {
	if a.ToIdle.Overran {
		return "a job here took longer than max_job, while another instance had idle readers"
	}
	if a.ToIdle.SawIdleReader {
		return "messages have repeatedly waited here while another instance had idle readers, so to_idle lowers this one for " + formatAge(a.ToIdle.MinLength)
	}
	return "messages waited here while no reader asked for one, and another instance had idle readers (to_idle)"
}
