package apitype

import (
	"fmt"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// ServiceStatus describes how well the readers of an instance take its messages. Its keys are left out unless an
// availability rule watches the queue.
type ServiceStatus struct {
	// ServiceState is unserved, behind, busy or keeps_up. It is left out if it is unknown.
	ServiceState sample.ServiceState `json:"service_state,omitempty"`
	// Polls is set if the reader opens the queue only from time to time.
	Polls bool `json:"polls,omitempty"`
	// PollPeriodS is how many seconds a polling reader leaves the queue closed. It is left out if it is unknown.
	PollPeriodS float64 `json:"poll_period_s,omitempty"`
	// PollsTooSeldom is set if that period is too long for max_wait.
	PollsTooSeldom bool `json:"polls_too_seldom,omitempty"`
	// Leftovers counts the old messages that no reader asks for.
	Leftovers int `json:"leftovers,omitempty"`
	// CatchingUp is set while an instance that was behind stays lowered, because it does not keep up yet.
	CatchingUp bool `json:"catching_up,omitempty"`
	// OnTrial is set while the lowering is temporarily undone, to test whether a reader takes messages again.
	OnTrial bool `json:"on_trial,omitempty"`
	// Spared is the reason why the instance is not lowered although its situation is open.
	Spared string `json:"spared,omitempty"`
	// Uneven is set if the queue has stayed deep beside an empty instance for max_wait.
	Uneven bool `json:"uneven,omitempty"`
	// Fails is set while the backout queue grows ten times as fast as that of another instance.
	Fails bool `json:"fails,omitempty"`
	// Holders counts the connections that have held messages for max_wait without a commit, if that is unusual here.
	Holders int `json:"holders,omitempty"`
	// ToIdlePaused is set while to_idle has no effect, because it has lowered this instance too often.
	ToIdlePaused bool `json:"to_idle_paused,omitempty"`
}

// ServiceStatusOf converts the status of a local instance.
func ServiceStatusOf(s *situations.ServiceStatus) ServiceStatus {
	return ServiceStatus{
		ServiceState: s.State, Polls: s.Polls, PollPeriodS: s.Period.Seconds(), PollsTooSeldom: s.PollsTooSeldom,
		Leftovers: s.Leftovers, CatchingUp: s.CatchingUp, OnTrial: s.OnTrial, Spared: s.Spared, Uneven: s.IsUneven(),
		Fails: s.Failure.IsCertain(), Holders: s.Held.Connections, ToIdlePaused: s.ToIdlePaused,
	}
}

// DescribeService returns the state and its details in a few words, or "" if the state is unknown.
func (s *ServiceStatus) DescribeService() string {
	if s.ServiceState == "" {
		return ""
	}
	words := []string{strings.ReplaceAll(string(s.ServiceState), "_", " ")}
	if s.Holders > 0 && sample.IsServed(s.ServiceState) { // the other readers of its pool still take messages
		words[0] = "a reader has stalled"
	}
	switch {
	case s.OnTrial:
		words = append(words, "on probation")
	case s.Spared != "":
		words = append(words, "not lowered")
	case s.CatchingUp:
		words = append(words, "catching up")
	case s.Uneven:
		words = append(words, "deep while another instance is empty")
	}
	switch period := fmt.Sprintf("%.0fs", s.PollPeriodS); {
	case s.PollsTooSeldom:
		words = append(words, "polls only every "+period)
	case s.PollPeriodS > 0:
		words = append(words, "polls every "+period)
	case s.Polls:
		words = append(words, "polls")
	}
	if s.Fails {
		words = append(words, "its backout queue grows")
	}
	if s.Holders > 0 {
		words = append(words, wording.Count(s.Holders, "connection")+" without a commit")
	}
	if s.Leftovers > 0 {
		words = append(words, wording.Count(s.Leftovers, "unselected message"))
	}
	return strings.Join(words, ", ")
}

// InstanceService is the status of the instance on one queue manager.
type InstanceService struct {
	QMgr string `json:"qmgr"`
	ServiceStatus
}
