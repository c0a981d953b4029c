package gameday

import (
	"cmp"
	"fmt"
	"time"
)

const (
	deadLetterQueue = "DEAD.LETTERS"
	initiationQueue = "INITIATION"
	reservePriority = 1
)

// site describes the cluster of an outage and its traffic. The zero value has one queue on two
// queue managers, whose readers work 30 % of the time.
type site struct {
	instances int // number of queue managers that have the queues
	queues    int // number of queues on each of them
	maxDepth  int
	noMonQ    bool
	alias     bool // the cluster queue is an alias of a local queue
	triggered bool
	standby   bool // each instance has a second host
	protected bool // situationd protect has stored the rule
	reserve   bool // the last instance has a lower CLWLPRTY, and never a reader

	every          time.Duration // between two requests to one queue
	randomArrivals bool          // every is the mean of an exponential distribution
	expiry         time.Duration // of each request; 0 means none
	load           float64       // the arrivals as a share of the readers' capacity
	readers        int           // the readers of one queue that load refers to; 0 means one for each instance
}

func (s site) withDefaults() site {
	s.instances, s.queues, s.maxDepth = max(s.instances, 2), max(s.queues, 1), cmp.Or(s.maxDepth, 5000)
	s.every, s.load, s.readers = cmp.Or(s.every, 2*time.Second), cmp.Or(s.load, 0.3), cmp.Or(s.readers, s.instances)
	return s
}

// workTime is the time that a healthy reader needs for one request.
func (s site) workTime() time.Duration {
	return time.Duration(s.load * float64(s.readers) * float64(s.every))
}

// queue is the name that senders put to.
func (s site) queue(i int) string { return fmt.Sprintf("PAY.Q%d", i) }

// base is the name of the local queue that holds the messages.
func (s site) base(i int) string {
	if s.alias {
		return fmt.Sprintf("LOCAL.Q%d", i)
	}
	return s.queue(i)
}

// kind is the MQSC type of the cluster queues.
func (s site) kind() string {
	if s.alias {
		return "QALIAS"
	}
	return "QLOCAL"
}

// definitions returns the MQSC that defines the queues of one instance.
func (s site) definitions(priority int) []string {
	return s.define(s.maxDepth, fmt.Sprintf("CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(%d)", priority))
}

// sharedDefinitions returns the MQSC for the shared queues. They are not clustered, and their MAXDEPTH is that of
// all instances together.
func (s site) sharedDefinitions() []string { return s.define(s.instances*s.maxDepth, "") }

func (s site) define(maxDepth int, clustered string) []string {
	local := fmt.Sprintf("MAXDEPTH(%d) MONQ(HIGH)", maxDepth)
	if s.noMonQ {
		local = fmt.Sprintf("MAXDEPTH(%d) MONQ(OFF)", maxDepth)
	}
	var out []string
	if s.triggered {
		local += " TRIGGER TRIGTYPE(FIRST) PROCESS(PAY) INITQ(" + initiationQueue + ")"
		out = append(out, "DEFINE PROCESS(PAY) APPLICID('pay')", "DEFINE QLOCAL("+initiationQueue+")")
	}
	for i := range s.queues {
		if s.alias {
			out = append(out, fmt.Sprintf("DEFINE QLOCAL(%s) %s", s.base(i), local),
				fmt.Sprintf("DEFINE QALIAS(%s) TARGET(%s) %s", s.queue(i), s.base(i), clustered))
		} else {
			out = append(out, fmt.Sprintf("DEFINE QLOCAL(%s) %s %s", s.queue(i), local, clustered))
		}
	}
	return out
}
