package sample

// Lever is the attribute that a rule lowers when it opens. READY_ELSEWHERE counts the
// instances above the lowered value.
type Lever struct {
	Verb  Verb // put, rank or priority; empty if the rule has none
	Value int  // the lowered rank or priority
	// Channel is set if rank and priority apply to this queue manager's receiving channel, not to the queue.
	Channel bool
}

// Verb is the kind of an action.
type Verb string

// The verbs of a rule file.
const (
	VerbPut          Verb = "put"      // Value ENABLED or DISABLED
	VerbRank         Verb = "rank"     // Value 0..9
	VerbPriority     Verb = "priority" // Value 0..9
	VerbRedistribute Verb = "redistribute"
	VerbExec         Verb = "exec"    // Args
	VerbMQSC         Verb = "mqsc"    // Value: the command, unexpanded
	VerbWebhook      Verb = "webhook" // Value: the address, unexpanded
	VerbEvent        Verb = "event"   // Value: the universal message
	VerbWeight       Verb = "weight"  // Value 1..99, of a channel
	VerbStartChannel Verb = "start_channel"
	VerbStopChannel  Verb = "stop_channel" // Value: the mode, empty for QUIESCE
	VerbSuspend      Verb = "suspend"      // Clusters
	VerbResume       Verb = "resume"       // Clusters
	// VerbStopConnection ends the connections of readers without a get for Idle.
	VerbStopConnection Verb = "stop_connection"
	// VerbRevert restores the values that are recorded under this action's ClaimKey. Without a
	// record it does nothing.
	VerbRevert Verb = "revert"
)

// Attributes that actions set to take an item out of the balancing, or to put it back.
const (
	AttrPut      = "PUT"
	AttrRank     = "CLWLRANK"
	AttrPriority = "CLWLPRTY"
	AttrWeight   = "CLWLWGHT"
	AttrStatus   = "STATUS"  // of a channel: STARTED or STOPPED
	AttrSuspend  = "SUSPEND" // of the queue manager: YES or NO, for each cluster
)

// Values of these attributes.
const (
	Enabled  = "ENABLED"
	Disabled = "DISABLED"
	Started  = "STARTED"
	Stopped  = "STOPPED"
	Yes      = "YES"
	No       = "NO"
)

// leverAttrs maps each verb that sets an attribute to that attribute.
var leverAttrs = map[Verb]string{
	VerbPut: AttrPut, VerbRank: AttrRank, VerbPriority: AttrPriority, VerbWeight: AttrWeight,
	VerbStartChannel: AttrStatus, VerbStopChannel: AttrStatus, VerbSuspend: AttrSuspend, VerbResume: AttrSuspend,
}

// Attr is the attribute that the verb sets, empty if it sets none.
func (v Verb) Attr() string { return leverAttrs[v] }

// The range of CLWLWGHT.
const (
	MinWeight = 1
	MaxWeight = 99
)
