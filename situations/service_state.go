package situations

// ServiceState grades how well the readers of a queue instance take its messages. T is the rule's max_wait.
type ServiceState string

// The states, from worst to best. The zero value means that the samples are inconclusive.
const (
	// StateUnserved is an instance without a reader, or whose reader has got nothing while messages waited T/2.
	StateUnserved ServiceState = "unserved"
	// StateBehind is an instance whose oldest message has waited T/2.
	StateBehind ServiceState = "behind"
	// StateBusy is an instance whose oldest message has waited T/4, whose reader polls, or that has messages
	// of unknown age.
	StateBusy ServiceState = "busy"
	// StateKeepsUp is any other instance.
	StateKeepsUp ServiceState = "keeps_up"
)

// ServiceState returns the state of another instance. An instance without a report counts as busy: better
// than an unserved one, and no reason to lower a slow one.
func (x *Instance) ServiceState() ServiceState {
	switch report := &x.Peer; {
	case report.State != "":
		return report.State
	case report.Service == ServiceServed && report.Growing: // earlier releases report no state
		return StateBusy
	case report.Service == ServiceServed:
		return StateKeepsUp
	case report.Service == ServiceBehind && x.Readers > 0:
		return StateBehind
	case report.Service != ServiceUnknown, x.ReadersKnown && x.Readers == 0 && !report.Known:
		return StateUnserved
	}
	return StateBusy
}
