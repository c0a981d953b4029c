package catalog

import "github.com/situationd/situationd/internal/util/cmdline"

// The lines of doctor that repeat problems of many kinds.
const (
	CheckDaemon = "daemon"
	CheckStatus = "status"
)

// The problems of a watched object. Their sentences depend on its rule and its state.
var (
	Late          = problem(Kind{Code: "late", Level: Pages, Title: "Messages are late", Alert: "MessagesLate", Check: CheckStatus})
	ActionFailed  = problem(Kind{Code: "action-failed", Level: Pages, Title: "Action failed", Alert: "ActionFailed", Check: CheckStatus})
	ActionBlocked = problem(Kind{Code: "action-blocked", Level: NeedsYou, Title: "Action blocked", Alert: "ActionBlocked", Check: CheckStatus})
	Conflict      = problem(Kind{Code: "conflict", Level: NeedsYou, Title: "Rules conflict", Alert: "Conflict", Check: CheckStatus})
	NotEvaluated  = problem(Kind{Code: "not-evaluated", Level: NeedsYou, Title: "Not evaluated", Alert: "Blind", Check: CheckStatus})
	MessagesHeld  = problem(Kind{Code: "messages-held", Level: NeedsYou, Title: "Messages not committed", Alert: "MessagesHeld", Check: CheckStatus})
	ReaderFailing = problem(Kind{Code: "reader-failing", Level: NeedsYou, Title: "Reader fails", Alert: "ReaderFailing", Check: CheckStatus})
	Uneven        = problem(Kind{Code: "uneven-backlog", Level: NeedsYou, Title: "Uneven backlog", Alert: "UnevenBacklog", Check: CheckStatus})
	LongWait      = problem(Kind{Code: "long-wait", Level: NeedsYou, Title: "Long wait", Alert: "LongWait", Check: CheckStatus})
	Open          = problem(Kind{Code: "open", Level: NeedsYou, Title: "Open", NoAlert: "the rule has its own alert, or wants none", Check: CheckStatus})
	Elsewhere     = problem(Kind{Code: "elsewhere", Level: NeedsYou, Title: "On another member", NoAlert: "that member's daemon alerts"})

	Flapping = problem(Kind{
		Code: "flapping", Level: Shown, Title: "Flapping", Alert: "Flapping",
		Done: "A custom rule lowers the object only when its condition stays true. An availability rule acts as usual.",
		Next: "Find out why the state keeps changing.",
	})
	LateOnTheWay = problem(Kind{Code: "late-on-the-way", Level: Pages, Title: "Late on a transmission queue", Alert: "MessagesLate", Check: CheckStatus})
	Stalled      = problem(Kind{Code: "channel-stalled", Level: Shown, Title: "Channel stalled", Alert: "ChannelStalled"})
)

// The problems of the daemon, its queue manager and its peers.
var (
	CannotAct = problem(Kind{
		Code: "cannot-act", Level: Pages, Title: "Cannot act", Alert: "CannotAct", Check: CheckDaemon,
		Summary: "situationd cannot act for $QMGR",
		Done:    "situationd goes on sampling and alerting. An action waits if it cannot be recorded.",
		Next:    "Make room on the daemon's disk, or check the directory and its owner. situationd then continues by itself.",
	})
	LostMove = problem(Kind{
		Code: "lost-move", Level: Pages, Title: "Lost connection blocks messages", Alert: "MessagesHeld", Check: CheckStatus,
		Done: "situationd does not end connections on IBM MQ by itself.",
	})
	TooSlow     = problem(slowSamples("too-slow", Pages, "Too slow to protect", "situationd is too slow to protect the queues of $QMGR"))
	SlowSamples = problem(slowSamples("slow-samples", NeedsYou, "Samples too slow", "The samples of $QMGR are too slow for some rules"))

	NoAnswer = problem(Kind{
		Code: "no-answer", Level: NeedsYou, Title: "No answer", Alert: "Blind",
		Done: "situationd keeps trying to connect.",
		Next: "Check that $QMGR runs. If it does, find the cause by running `doctor` on its host.",
	})
	SampleOverdue = problem(Kind{
		Code: "sample-overdue", Level: NeedsYou, Title: "Sample overdue", Check: CheckDaemon,
		NoAlert: "`Blind` follows when the samples time out",
		Next:    "Check the load of $QMGR, and its command server.",
	})
	StateNotWritten = problem(Kind{
		Code: "state-not-written", Level: NeedsYou, Title: "State not written", Check: CheckDaemon,
		NoAlert: "`CannotAct` follows if the fault lasts",
		Next:    "Make room on the daemon's disk.",
	})
	JournalNotWritten = problem(Kind{
		Code: "journal-not-written", Level: NeedsYou, Title: "Journal not written", Check: CheckDaemon,
		NoAlert: "`CannotAct` follows, unless the journal has `on_failure: warn`",
		Next:    "Make room on the daemon's disk.",
	})
	RepositoryStale = problem(Kind{
		Code: "repository-stale", Level: NeedsYou, Title: "Repository stale", Alert: "RepositoryStale", Check: CheckStatus,
		Summary: "$QMGR reaches no full repository",
		Done:    "situationd still lowers the CLWLPRTY of queues, but other members may not learn of the change.",
		Next:    "Start a full repository, or the channel to it.",
	})
	RulesNotLoaded = problem(Kind{
		Code: "rules-not-loaded", Level: NeedsYou, Title: "Rules not loaded", Alert: "RulesNotLoaded", Check: CheckDaemon,
		Summary: "The rule files of $QMGR have errors",
		Done:    "situationd keeps using the last good version of the rule files.",
		Next:    "To list the errors, run `reload` on the host of $QMGR. Then correct the rule files.",
	})
	RulesLeftOut = problem(Kind{
		Code: "rules-left-out", Level: Pages, Title: "Rules not in force", Alert: "RulesNotLoaded", Check: CheckDaemon,
		Summary: "situationd runs without some rules of $QMGR",
		Done:    "situationd uses the rule files that have no errors, and restores the values that the missing rules had lowered.",
		Next:    "To list the errors, run `reload` on the host of $QMGR. Then correct the rule files.",
	})
	Breaker = problem(Kind{
		Code: "breaker", Level: NeedsYou, Title: "Too many failures at once", Check: CheckStatus,
		NoAlert: "each waiting action has `ActionBlocked`",
	})
	BadRecord = problem(Kind{
		Code: "bad-record", Level: NeedsYou, Title: "Namelist changed", Alert: "BadRecord", Check: CheckStatus,
		Done: "situationd has left the value as it is.",
		Next: "Set the attribute to the value that it should have. To see the saved values, run `lowered` on the host of $QMGR.",
	})
	PeerSilent = problem(Kind{
		Code: "peer-silent", Level: Shown, Title: "Silent peer", Alert: "PeerSilent", HidesMember: true,
		Done: "No other daemon can lower that member's instances or move their messages.",
	})

	Standby         = problem(Kind{Code: "standby", Level: Shown, Title: "Standby"})
	Observing       = problem(Kind{Code: "observing", Level: Shown, Title: "Observing only"})
	AllOnHold       = problem(Kind{Code: "all-on-hold", Level: Shown, Title: "Everything is on hold"})
	Drained         = problem(Kind{Code: "drained", Level: Shown, Title: "Drained", Next: "`drain --undo` ends the drain."})
	DrainIncomplete = problem(Kind{Code: "drain-incomplete", Level: Shown, Title: "Drain incomplete", Next: "Repeat `drain` to complete the drain; `drain --undo` ends it."})
	PeerDrained     = problem(Kind{Code: "peer-drained", Level: Shown, Title: "Drained peer"})
)

// The warnings that need a person. Warnings with the same alert are one problem, and the first of them describes it.
var (
	Unwatched      = warning(missingRule("unwatched", Pages)) // the daemon without the rule cannot send MessagesLate
	BadStoredRules = warning(missingRule("bad-stored-rules", NeedsYou))
	RuleMissing    = warning(missingRule("rule-missing", NeedsYou))

	DiskFull = warning(Kind{
		Code: "disk-full", Level: Pages, Title: "Disk full", Alert: "DiskFull", Check: CheckStatus,
		Summary: "$QMGR refuses puts, because its disk is full",
		Done:    "Readers still get their messages.",
		Next:    "Free space on the disk of $QMGR, but delete nothing in the queue manager's folder.",
	})
	ChannelsRefused = warning(Kind{
		Code: "channels-refused", Level: Pages, Title: "Channels refused", Alert: "ChannelsRefused", Check: "tls",
		Summary: "Channels between $QMGR and another host need TLS or tls: off",
		Done:    "The messages of a refused channel wait on its transmission queue.",
	})
	PeersRefused = warning(Kind{
		Code: "peers-refused", Level: Pages, Title: "Peers refused", Alert: "PeersRefused", Check: "port",
		Summary: "The daemon of $QMGR refuses its peers: its port needs TLS and a login, or tls: off",
		Done:    "situationd still watches its own queue manager.",
	})
	MemoryFull = warning(Kind{
		Code: "memory-full", Level: NeedsYou, Title: "Memory nearly full", Alert: "MemoryFull", Check: CheckStatus,
		Summary: "The memory for messages is nearly full on $QMGR",
		Done:    "Readers still get their messages.",
		Next:    "Start the readers or channels of the queue that uses most memory on $QMGR, or raise NPMEMORY in the queue manager's CUSTOM attribute.",
	})
	BackoutQueue = warning(Kind{
		Code: "backout-queue", Level: NeedsYou, Title: "Messages on a backout queue", Alert: "BackoutQueue", Check: CheckStatus,
		Summary: "Messages wait on a backout queue of $QMGR",
		Done:    "situationd leaves them there.",
		Next:    "Find the cause in the reader's log. Then put the messages back, or remove them.",
	})
	Marooned = warning(Kind{
		Code: "marooned", Level: NeedsYou, Title: "Messages may be out of reach", Check: CheckStatus,
		NoAlert: "`PeerSilent` or `Blind` reports the cause, and Prometheus pages for it",
		Next:    "Check that queue manager and its daemon.",
	})
	AlertsNotSent = warning(Kind{
		Code: "alerts-not-sent", Level: NeedsYou, Title: "Alerts not sent", Check: CheckDaemon,
		NoAlert: "it would not arrive; Prometheus sends `SituationdAlertsNotSent`",
	})
	Starved = warning(Kind{
		Code: "starved", Level: NeedsYou, Title: "Reader gets no messages", Alert: "Starved", Check: CheckStatus,
		Summary: "An instance has a working reader, but gets no messages",
		Done:    "situationd has left the priority as it is.",
	})
	LoweredWhileObserving = warning(Kind{
		Code: "lowered-while-observing", Level: NeedsYou, Title: "Still lowered", Alert: "StillLowered", Check: CheckStatus,
		Summary: "No daemon will restore a lowered value on $QMGR",
		Done:    "situationd only observes.",
	})
	LoweredByDisabledRule = warning(Kind{
		Code: "lowered-by-disabled-rule", Level: NeedsYou, Title: "Still lowered", Alert: "StillLowered", Check: CheckStatus,
		Summary: "A disabled rule has left a value lowered on $QMGR",
		Done:    "A disabled rule does not restore the values that it has lowered.",
	})
	RuleCannotAct = warning(Kind{
		Code: "rule-cannot-act", Level: NeedsYou, Title: "Rule cannot act", Alert: "RuleCannotAct",
		Summary: "A rule on $QMGR cannot run its program or command",
		Done:    "situationd still evaluates its rules.",
	})
	RuleCannotWork = warning(Kind{
		Code: "rule-cannot-work", Level: NeedsYou, Title: "Rule cannot work", Alert: "RuleCannotWork",
		Summary: "A rule on $QMGR cannot work as it is written",
		Done:    "situationd has not disabled the rule, but the rule will not work as intended until you correct it.",
	})
	OldDrain = warning(Kind{
		Code: "old-drain", Level: NeedsYou, Title: "Still drained", Alert: "StillDrained", Check: CheckStatus,
		Summary: "$QMGR runs, and is still drained",
		Done:    "situationd does not end a drain by itself.",
	})
)

// The warnings that can wait. They have no alert of the daemon; see LastingWarning.
var (
	WatchesNothing     = warning(Kind{Code: "watches-nothing", Title: "Rule finds nothing"})
	NotMeasured        = warning(Kind{Code: "not-measured", Title: "Value not measured"})
	RunsNowhere        = warning(Kind{Code: "runs-nowhere", Title: "Rule runs nowhere"})
	AlertsNobody       = warning(Kind{Code: "alerts-nobody", Title: "No Alertmanager"})
	AlertmanagerDown   = warning(Kind{Code: "alertmanager-down", Title: "Alertmanager down", Check: CheckDaemon})
	ClockDiffers       = warning(Kind{Code: "clock-differs", Title: "Clocks differ"})
	DiskSlow           = warning(Kind{Code: "disk-slow", Title: "Slow disk", Check: CheckStatus})
	NoPulse            = warning(Kind{Code: "no-pulse", Title: "No quick check"})
	Unreadable         = warning(Kind{Code: "unreadable", Title: "Inquiry failed"})
	WrongPeer          = warning(Kind{Code: "wrong-peer", Title: "Wrong peer"})
	RestartNeeded      = warning(Kind{Code: "restart-needed", Title: "Restart needed", Check: CheckDaemon})
	BadWebConfig       = warning(Kind{Code: "bad-web-config", Title: "Wrong web configuration", Check: "web_config"})
	PortRefuses        = warning(Kind{Code: "port-refuses", Title: "Port refuses callers", Check: "port"})
	CertificateExpires = warning(Kind{Code: "certificate-expires", Title: "Certificate expires", Check: "certificate"})
	BadMembers         = warning(Kind{Code: "bad-members", Title: "Wrong members file", Check: "members"})
	BadClusterFile     = warning(Kind{Code: "bad-cluster-file", Title: "Wrong cluster file or certificate", Check: "cluster_file"})
	ChannelTLS         = warning(Kind{Code: "channel-tls", Title: "TLS of the channels", Check: "tls"})
	CallerRefused      = warning(Kind{Code: "caller-refused", Title: "Channel refused", Check: "tls", IsNote: true})
	ProtectWaits       = warning(Kind{Code: "protect-waits", Title: "Unfinished protect", Check: CheckStatus})
	BindingReplaced    = warning(Kind{Code: "binding-replaced", Level: Shown, Title: "DEFBIND replaced", Check: CheckStatus})
	OlderRelease       = warning(Kind{Code: "older-release", Level: Shown, Title: "Older release", Check: "release", IsNote: true})
	MoveRefused        = warning(Kind{Code: "move-refused", Title: "Move refused"})
	MaxJobPaused       = warning(Kind{Code: "max-job-paused", Title: "max_job pauses", Check: CheckStatus})
	NotPrepared        = warning(Kind{Code: "not-prepared", Title: "Instance not prepared", Check: CheckStatus})
	UnseenChange       = warning(Kind{Code: "unseen-change", Title: "Change not confirmed", Check: CheckStatus})
	ChannelWithoutTLS  = warning(Kind{Code: "channel-without-tls", Title: "Channel without TLS", Check: CheckStatus})
)

func missingRule(code string, level Level) Kind {
	return Kind{
		Code: code, Level: level, Title: "Rule missing", Alert: "RuleMissing", Check: CheckStatus,
		Summary: "The stored rules of a daemon are missing or damaged",
		Done:    "Only an operator may install a rule.",
		Next:    cmdline.RunSync(),
	}
}

func slowSamples(code string, level Level, title, summary string) Kind {
	return Kind{
		Code: code, Level: level, Title: title, Alert: "Blind", Check: CheckDaemon, Summary: summary,
		Done: "situationd goes on sampling.",
		Next: "Check the command server of $QMGR and the network to it. Watch fewer objects with the slowest rule, or raise that rule's max_wait or sample interval.",
	}
}

// HungDiskFix replaces the step of CannotAct while the daemon's disk hangs.
const HungDiskFix = "check the storage of that folder; the daemon continues by itself when the disk answers"
