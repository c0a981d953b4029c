package mqi

// Messages that IBM MQ does not have. Their ids begin with SIT, so that log filters and scripts do not
// confuse them with IBM's messages.
const (
	KeptWithoutEffect     = "SIT0001W"
	AcceptedWithoutEffect = "SIT0002W"
	ValueWithoutEffect    = "SIT0003W"
	DefinitionChanged     = "SIT0004I"
	DisplayDefinition     = "SIT0005I"
	BlankInsert           = "SIT0006W"
	DisplayChange         = "SIT0020I"
	NobodyInformed        = "SIT0021W"

	MadeMessageLost    = "SIT0101W"
	RepositoryReached  = "SIT0102I"
	QueueManagerEnds   = "SIT0103E"
	SpaceLow           = "SIT0104W"
	SpaceEnough        = "SIT0105I"
	LockFileFailed     = "SIT0106E"
	RemoteCommand      = "SIT0107I"
	NewNumbering       = "SIT0108I"
	ChannelsUnfinished = "SIT0109W"
	CloseFailed        = "SIT0110W"
	CommandIgnored     = "SIT0111I"
	RemovedFromCluster = "SIT0112W"
	CaughtUp           = "SIT0120I"
	NotCaughtUp        = "SIT0121W"
	ChannelWithoutTLS  = "SIT0122W"
	NonpersistentLost  = "SIT0123W"
	OldClientRefused   = "SIT0124W"
)

// ownTexts are the texts of the messages that are used in replies. Log messages are not listed, because their
// callers compose more detailed texts.
var ownTexts = map[string]string{
	KeptWithoutEffect:     "%1 is kept, and has no effect here: %2.",
	AcceptedWithoutEffect: "%1 is accepted, and has no effect here: %2.",
	ValueWithoutEffect:    "Attribute value without effect. %1.",
	DefinitionChanged:     "%1 %2.",
	DisplayDefinition:     "Display %1 details.",
	DisplayChange:         "Display cluster change details.",
	NobodyInformed:        "Cluster %1: local change done, 0 of %2 peers informed. The change waits until a full repository can be reached.",
	BlankInsert:           "+%1+ has no value here and is left blank; crtmqm -iv %1=VALUE gives it one.",
}
