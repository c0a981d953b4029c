package incident

// Code is the kind of a Remark. Codes travel between daemons, so a released one keeps its meaning.
type Code string

// remarkWords has the sentences of a code, without their full stops. They name no object, so each holds for one and for
// many. ${name}, ${count} and ${detail} are those fields of the Remark, and ${qmgr} is the queue manager that has it.
type remarkWords struct {
	code Code
	// now is the statement. why and the remark's Detail follow it after a colon.
	now, why string
	// next is the step, in lower case. or precedes it if it is an alternative to an earlier step.
	or, next string
	// command returns the commands for ${command}.
	command func(*remarked) []string
	link    Anchor
	shown   audience
	// isOwn is set if the step or its command differs for each object.
	isOwn bool
}

// audience limits the texts that have a remark.
type audience uint8

const (
	everywhere audience = iota
	inIncidents
	inAccounts
)

// Causes that the state of the readers does not show.
const (
	Full         Code = "full"
	GetDisabled  Code = "get_disabled"
	BadTrigger   Code = "bad_trigger"
	MayCrash     Code = "may_crash"
	MayFail      Code = "may_fail"
	Untested     Code = "untested"
	Poison       Code = "poison"
	MayBePoison  Code = "may_be_poison"
	RefusedLogin Code = "refused_login"
	MayHaveLeft  Code = "may_have_left"
	Overran      Code = "overran"
	MayBeBlocked Code = "may_be_blocked"
	LastReader   Code = "last_reader"
	OpenReader   Code = "open_reader"
)

// The work of situationd.
const (
	Set          Code = "set"
	Present      Code = "present" // a value that a rule has changed, and that situationd will not restore
	Repeated     Code = "repeated"
	Undone       Code = "undone"
	ActAgain     Code = "act_again"
	CutOff       Code = "cut_off"
	NotConfirmed Code = "not_confirmed"
	Namesake     Code = "namesake"
	Ran          Code = "ran"
	RanEarlier   Code = "ran_earlier"
	Moving       Code = "moving"
	MovedNone    Code = "moved_none"
	OnTrial      Code = "on_trial"
	Restores     Code = "restores"
	StaysLowered Code = "stays_lowered"
	Confirming   Code = "confirming"
	Acting       Code = "acting"
	MoveDue      Code = "move_due"
	NotLowered   Code = "not_lowered"
	NoChange     Code = "no_change"
	NoAction     Code = "no_action"
)

// Obstacles to an action.
const (
	Unmeasured    Code = "unmeasured"
	Observes      Code = "observes"
	RuleObserves  Code = "rule_observes"
	InHand        Code = "in_hand"
	Avoided       Code = "avoided"
	SharedBackout Code = "shared_backout"
	StaysInUse    Code = "stays_in_use"
	InTime        Code = "in_time"
	CannotWrite   Code = "cannot_write"
	DiskHangs     Code = "disk_hangs"
	Journal       Code = "journal"
	Failed        Code = "failed"
	GaveUp        Code = "gave_up"
	RanInVain     Code = "ran_in_vain"
	Hold          Code = "hold"
	HoldOnSite    Code = "hold_on_site" // only the site has it, so no daemon sends it
	HoldAmong     Code = "hold_among_others"
	Maintenance   Code = "maintenance"
	Disabled      Code = "disabled"
	Breaker       Code = "breaker"
	Conflict      Code = "conflict"
	ChannelType   Code = "channel_type"
	NoRepository  Code = "no_repository"
	NoConsent     Code = "no_consent"
	Down          Code = "down"
	Flapping      Code = "flapping"
	TriggerQueue  Code = "trigger_queue"
	DynamicQueue  Code = "dynamic_queue"
	OnlyInstance  Code = "only_instance"
	LastInstance  Code = "last_instance"
	AllowLast     Code = "allow_last"
	WouldRefuse   Code = "would_refuse"
	MakeItSteer   Code = "make_it_steer"
	Spared        Code = "spared"
	NoReports     Code = "no_reports"
	Blocked       Code = "blocked" // by a guard that passes
)

// Obstacles to a move, and the ways around them.
const (
	Drained      Code = "drained"
	Suspended    Code = "suspended"
	ChannelDown  Code = "channel_down"
	Starved      Code = "starved"
	Faulty       Code = "faulty"
	NoTarget     Code = "no_target"
	NoneSooner   Code = "none_sooner"
	NoMover      Code = "no_mover"
	NeverMoves   Code = "never_moves"
	ConnectMode  Code = "connect_mode"
	BehindReader Code = "behind_reader"
	NoBacklog    Code = "no_backlog"
	OnlyIf       Code = "only_if"
	NotBegun     Code = "not_begun"
	MoveStopped  Code = "move_stopped"
	Left         Code = "left"
	TooLong      Code = "too_long"
	Stays        Code = "stays" // for the reason in Detail
	SlowMove     Code = "slow_move"
	Stray        Code = "stray"
	RaiseLength  Code = "raise_length"
	RaiseDepth   Code = "raise_depth"
	ByHand       Code = "by_hand"
	ByHandDry    Code = "by_hand_dry"
	ProtectMove  Code = "protect_move"
	Hangs        Code = "hangs"
)

const (
	orElse, orIf = "Or ", "Or, "
	onHold       = "situationd does not act: ${holder} has put ${name} on hold${reason_and_end}"
	theyStay     = "The messages stay"
	tooFewLeft   = "situationd does not ${action}, because too few other instances would be left"
)

// remarkTable is in the order of the lines. Its steps follow the step for the fault itself, and never replace it.
var remarkTable = []remarkWords{
	{code: Full, now: "The queue is full, which delays every channel that has a message for it"},
	{code: GetDisabled, now: "Get is disabled"},
	{code: BadTrigger, now: "The trigger cannot fire"},
	{code: MayCrash, now: "The reader comes and goes. Unless it polls, it may be in a crash loop", shown: inIncidents},
	{code: MayFail, now: "A reader has backed out messages, so it may be failing", shown: inIncidents},
	{code: Untested, now: "No message is left to show whether the reader works again", shown: inIncidents},
	{code: Overran, now: "A job took longer than max_job"},
	{code: MayBeBlocked, next: "if the application runs, restart it, or find out what that job waits for"},
	{code: Poison, next: "a reader backed out ${count} ${message|messages}, so before you start it, read its log and take any poison message off the queue"},
	{code: Restores, next: "situationd then restores what it changed", shown: inAccounts},

	{code: Set, now: "situationd has set ${name}"},
	{code: StaysLowered, now: "The instance stays lowered while it is on hold, even with a reader"},
	{code: Present, now: "The present value is ${name}"},
	{code: Repeated, now: "The lowered value was reset, so situationd has lowered it again. To prevent that, use the command revert or hold"},
	{code: Undone, now: "The lowered value was reset, and a custom rule lowers it again only if it has act_again"},
	{code: ActAgain, or: orIf, next: "to lower the instance again, write act_again: {after: 10s} in the rule, and reload it"},
	{code: CutOff, now: "New messages go to ${other_qmgr} if the sending queue manager has a working channel"},
	{code: NotConfirmed, now: "Readers on ${other_qmgr} are not confirmed, because no daemon reports on them"},
	{code: Namesake, now: "A member of several clusters also sends to the queue of this name on ${other_qmgr}"},
	{code: Ran, now: "${detail}"},
	{code: RanEarlier, now: "The rule acted before the daemon's restart. The journal lists the attempts to ${detail}", link: Anchor{"journal", PageItem}},
	{code: Moving, now: "A move is running, with ${count} ${message|messages} to go"},
	{code: MovedNone, now: "Moved no message"},
	{code: OnTrial, now: "situationd has restored the instance on probation. The probation ends when a reader gets a message. If new messages wait instead, situationd lowers the instance again"},
	{code: Confirming, now: "situationd waits for further samples before it acts"},
	{code: Acting, now: "situationd is trying to ${action}"},
	{code: MoveDue, now: "situationd will move the waiting messages, unless a reader reconnects first"},
	{code: NotLowered, now: "The instance is not lowered: it had the lowest value already, or was restored"},
	{code: NoChange, now: "The rule has no change in force"},
	{code: NoAction, now: "The rule has no action", shown: inAccounts},

	{code: Unmeasured, now: "situationd does not act on unknown values"},
	{code: Observes, now: "situationd only observes"},
	{code: RuleObserves, now: "situationd does not act", why: "the rule only observes"},
	{code: InHand, now: "situationd cannot move a message that is in a reader's uncommitted unit of work"},
	{code: Avoided, now: "situationd moves only a few messages to this reader, as a test. The cluster still sends it new messages"},
	{code: SharedBackout, now: "situationd does not act. Other queues may share the backout queue, so the cause is not known"},
	{code: StaysInUse, now: "situationd keeps the instance in use, because another reader would probably back out or release these messages too"},
	{code: InTime, now: "situationd does not act", why: "no message has waited half of max_wait"},
	{code: CannotWrite, now: "situationd cannot act", next: "make room on the disk of ${qmgr}'s daemon, or check its directory and owner"},
	{code: DiskHangs, now: "situationd cannot act", why: "its disk hangs", next: "check the storage of ${qmgr}'s daemon"},
	{code: Journal, now: "situationd does not act, because it cannot write its journal", next: "make room for the journal on ${qmgr}'s host"},
	{code: Failed, now: "situationd has failed to ${action}, and tries again", next: "remove the cause of the failure; the journal has the attempts", link: Anchor{"the attempts", PageItem}},
	{
		code: GaveUp, now: "situationd has failed to ${action}, and has no attempt left", link: Anchor{"the attempts", PageItem},
		next: "check the attempts in the journal, and finish the work by hand. situationd tries again only when the rule acts again",
	},
	{
		code: RanInVain, now: "situationd has used all its attempts to ${action}", link: Anchor{"the journal", PageItem},
		next: "find out why the program has not helped; the journal has its output. The program runs again only after the rule has cleared",
	},
	{code: Hold, now: onHold, or: orIf, next: "if that hold is no longer needed, run ${command} on ${qmgr}'s host", command: releaseHold, link: Anchor{"run", PageRelease}},
	{code: HoldOnSite, now: onHold, or: orIf, next: "if that hold is no longer needed, run ${command} on the site's first host", command: releaseOnSite, link: Anchor{"run", PageRelease}},
	{
		code: HoldAmong, now: onHold, or: orIf, link: Anchor{"release it in the console", PageRelease},
		next: "if that hold is no longer needed, release it in the console. The command situationd release would end other holds too",
	},
	{code: Maintenance, now: "situationd does not act in a maintenance window"},
	{code: Disabled, now: "situationd does not act", why: "the rule has enabled: false", next: "enable the rule again, or delete it"},
	{
		code: Breaker, now: "The circuit breaker has stopped the actions", command: releaseBreaker, link: Anchor{"continue the actions", PageBreaker},
		next: "find out whether these failures have one cause. To continue the actions, run ${command} on ${qmgr}'s host",
	},
	{code: Conflict, now: "Two rules want different values", next: "change one of the two rules"},
	{code: ChannelType, now: "The attribute has no effect on this type of channel", next: "change the rule"},
	{code: NoRepository, now: "situationd does not ${action} without a full repository", next: "connect ${qmgr} to a full repository", link: Anchor{"to a full repository", PageCluster}},
	{code: NoConsent, now: "situationd needs another daemon's confirmation to ${action}", next: "check that the other daemons answer", link: Anchor{"the other daemons", PageCluster}},
	{code: Down, now: "situationd cannot ${action}", why: "the queue manager does not answer", next: "check that ${qmgr} runs"},
	{code: Flapping, now: "situationd does not ${action}, because the state changes too often", next: "find out why the state comes and goes", link: Anchor{"comes and goes", PageItem}},
	{code: TriggerQueue, now: "situationd leaves a trigger queue alone"},
	{code: DynamicQueue, now: "situationd leaves a dynamic queue alone"},
	{code: OnlyInstance, now: "situationd does not ${action}, because this is the only instance", link: Anchor{"only instance", PageQueue}},
	{code: LastInstance, now: tooFewLeft, or: orElse, next: "make another instance available", link: Anchor{"another instance", PageQueue}},
	{code: AllowLast, now: tooFewLeft, or: orElse, next: "make another instance available, or write allow_last: true in the rule"},
	{code: WouldRefuse, now: "situationd does not ${action}, because messages would be refused"},
	{code: MakeItSteer, next: "to make the rule work, ${detail}", isOwn: true},
	{code: Spared, now: "situationd keeps the instance in use", or: orElse, next: "add or repair readers on another instance", link: Anchor{"another instance", PageQueue}},
	{code: NoReports, now: "No daemon reports on the other instances, so it is unknown whether their readers keep up"},
	{code: Blocked, now: "situationd cannot ${action} for now"},

	{code: Drained, now: "${other_qmgr} is drained, and takes no messages", or: orIf, next: "if the work on ${other_qmgr} is done, run ${command} on its host", command: undoDrain},
	{code: Suspended, now: "${other_qmgr} is suspended", or: orIf, next: "if the work there is done, run ${command} on ${other_qmgr}", command: mqscCommand("RESUME QMGR CLUSTER")},
	{
		code: ChannelDown, now: "Channel ${name} to ${other_qmgr} is down", command: mqscCommand("START CHANNEL"),
		or: orElse, next: "check ${other_qmgr}, its listener, the firewall, TLS and CHLAUTH, and then run ${command} on ${qmgr}",
	},
	{code: Starved, or: orIf, next: "to send the messages to the reader on ${other_qmgr}, run ${command} there", command: quotedCommands, isOwn: true},
	{code: Faulty, now: "The instance on ${other_qmgr} ${name}"},
	{code: NoTarget, now: theyStay, why: "no other instance can take them"},
	{code: NoneSooner, now: theyStay, why: "no other instance would take them sooner"},
	{code: NoMover, now: theyStay, why: "no rule moves them"},
	{code: NeverMoves, now: theyStay, why: "a rule sets redistribute: never"},
	{code: ConnectMode, now: theyStay, why: "connect: ${name} cannot move messages"},
	{code: BehindReader, now: theyStay, why: "they cannot move while an application has the queue open for input"},
	{
		code: NoBacklog, now: theyStay, why: "the rule moves none while an application has the queue open for input",
		or: orElse, next: "write redistribute: {backlog: true} in the rule",
	},
	{code: OnlyIf, now: theyStay, why: "the condition for moving, ${name}, is not true"},
	{code: NotBegun, now: theyStay, why: "their move has not begun"},
	{code: MoveStopped, now: theyStay, why: "their move was stopped"},
	{code: Left, now: theyStay, why: "the last move left ${count} behind (${name})"},
	{code: TooLong, now: theyStay, why: "${count} ${is|are} too long"},
	{code: Stays, now: theyStay},
	{code: SlowMove, why: "messages can move only as fast as other instances take them"},
	{code: Stray, now: "situationd moved ${count} ${message|messages} that did not arrive", next: "look at the dead-letter queues and at the channels of the cluster", link: Anchor{"cluster", PageCluster}},
	{code: LastReader, now: "The last reader was ${detail}", shown: inIncidents},
	{code: OpenReader, now: "The queue is open for input by ${detail}", shown: inIncidents},

	{code: RaiseLength, or: orElse, next: "${detail}", isOwn: true},
	{code: RaiseDepth, or: orElse, next: "raise the queue's MAXDEPTH. Afterwards, retry any dead letters"},
	{code: ProtectMove, or: orIf, next: "to allow moving, run ${command} on the site's first host", command: allowMoving, isOwn: true},
	{code: Hangs, next: "to list the readers, and to end one that hangs, run ${command} on ${qmgr}'s host", command: stopConnections, isOwn: true},
	{code: RefusedLogin, now: "The queue manager has recently refused a client", next: "if the refused client is the reader, correct its login to ${qmgr}"},
	{code: MayHaveLeft, next: "if the application runs, check whether it has failed over to another member, or cannot log in"},
	{code: MayBePoison, next: "if the reader ends again at once, look for a poison message: its backout count is above 0"},
	{code: ByHand, or: orElse, next: "move the messages by hand (${name}). Run ${command} on ${qmgr}'s host", command: moveByHand, link: Anchor{"move the messages by hand", PageMove}, isOwn: true},
	{code: ByHandDry, or: orElse, next: "to see what a move by hand needs, run ${command} on ${qmgr}'s host", command: forecastMove, link: Anchor{"move by hand", PageMove}, isOwn: true},
	{code: moveBackedOut, or: orIf, next: "if the reader's log shows no poison message, run ${command} on ${qmgr}'s host", command: moveByHand, isOwn: true},
}

// moveBackedOut is never sent. It follows from Symptom.Movable.
const moveBackedOut Code = "move_backed_out"
