package accept

import "context"

// check is a step of the test.
type check struct {
	name    string
	perform func(*run, context.Context) (string, error)
	// affects names the parts of the product that do not work if the step fails.
	affects string
}

// of adapts a method of a group of steps to check.perform.
func of[T ~struct{ *run }](step func(T, context.Context) (string, error)) func(*run, context.Context) (string, error) {
	return func(r *run, ctx context.Context) (string, error) { return step(T{r}, ctx) }
}

// movingStep is the name of the step that moves messages of every kind.
const movingStep = "moving"

var (
	firstCheck = check{"test queues", (*run).define, "all other steps, and every sample of the daemon"}
	lastCheck  = check{"removing what was made", (*run).remove, "nothing in the daemon; run the test again, or delete the objects " + testPrefix + "* by hand"}
)

// checks lists the steps between firstCheck and lastCheck, in order.
var checks = []check{
	{"reading", (*run).reading, "every rule about readers or depth, and so every availability rule"},
	{"the time of a get", (*run).timeOfGet, "LGETAGE and LPUTAGE in rules and metrics, and finding readers that hang or poll"},
	{"uncommitted puts", (*run).uncommittedPuts, "availability rules, which calculate the backlog as CURDEPTH minus UNCOM, and treat a new LGETTIME as proof that a reader works"},
	{"a browse", (*run).browsing, "finding a dead or hanging reader on a queue that a monitor or the daemon browses"},
	{"an expired message", (*run).expiry, "finding a dead or hanging reader on a queue whose messages expire, and restoring its instance"},
	{"a reader that waits", of(handles.waitingReader), "to_idle, which must distinguish an idle reader from a working one, " +
		"and the alert MessagesLate, which uses HSTATE to distinguish unselected messages from a reader that hangs"},
	{"a message in hand", of(monitoring.messageInHand), "finding a reader that backs out the same message again and again, while the queue looks empty"},
	{"the weight of QTIME", of(monitoring.queueTimeWeight), "distinguishing unselected messages from a backlog: the daemon could mistake a reader that is behind for one that skips messages"},
	{"MONQ under an open reader", of(monitoring.underReader), "protect, which turns MONQ on: restart the readers afterwards, or a reader that hangs goes unnoticed"},
	{"a killed reader", of(handles.killedReader), "finding a dead reader within seconds: until its handle is gone, it looks like a reader that hangs"},
	{"failing commands", (*run).failingCommands, "every action: the daemon must distinguish a refused command from a success and from a lost connection"},
	{"a long list", (*run).longList, "the records of lowered values and holds, and so restoring after a failover"},
	{"unusual text", (*run).text, "samples of queues that have brackets or quotes in a text attribute"},
	{"authorities", (*run).authorities, "the actions and samples that need the missing authority; doctor prints the command that grants it"},
	{"lowering", (*run).lowering, "every rule that keeps new messages away from an instance"},
	{"restoring", (*run).restoring, "restoring an instance after its reader has recovered"},
	{"a second daemon is locked out", (*run).secondDaemon, "a daemon on each host of one queue manager, of which only one may act"},
	{"a daemon elsewhere restores", (*run).takeover, "restoring after a failover, or after the loss of the data folder"},
	{"a restarted queue manager", (*run).restarted, "reconnecting, and restoring after a restart or failover of the queue manager"},
	{"a published priority", of(publishing.publishedPriority), "every lowering: other queue managers learn of it late, and a move can begin too early"},
	{"senders avoid priority 0", (*run).remoteSender, "by: priority, for applications that put on other queue managers; by: put is the alternative"},
	{"an open handle follows the lowering", (*run).localSender, "by: priority, for putting applications that stay connected to the lowered queue manager; " +
		"their messages stay there until they move, or the application opens the queue again"},
	{"suspending and resuming", of(suspender.suspending), "drain, and rules that suspend the queue manager"},
	{"local puts while suspended", of(suspender.localPutsWhileSuspended), "drain, which lowers the queues to empty them, and the command explain routing on a suspended queue manager"},
	{"the authority for SUSPEND", of(suspender.authority), "rules that suspend the queue manager, and drain, for which an MQ administrator must then run SUSPEND and RESUME"},
	{"bound opens take turns", (*run).boundOpens, "a move that must skip an unsuitable target; it can end as blocked"},
	{movingStep, (*run).moving, "redistribute, in rules and as a command"},
	{"a JMS message", of(jms.movedMessage), "redistribute on the queues of JMS applications"},
	{"moving beside a reader", (*run).movingBeside, "redistribute: {backlog: true}"},
	{"the age of a moved message", (*run).movedAge, "redistribute in availability rules: the target's reader would seem to be behind, and messages could move back"},
	{"moving behind an alias", (*run).movingAlias, "redistribute: {address: true}"},
	{"a killed helper", (*run).killed, "the guarantee that a move neither loses nor duplicates a message"},
	{"many queues", (*run).manyQueues, "rules that watch this many queues"},
	{"the cost of the quick check", of(monitoring.pulseCost), "finding a dead reader within seconds; the samples still find it"},
	{"the time of a command", of(monitoring.commandTime), "the time to lower and restore queues, above all if many fail together"},
}
