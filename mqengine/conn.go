package mqengine

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// These types describe the connection of a local application. They are declared in package local, so that
// clients do not have to import the engine.
type (
	// Conn is a local application's connection, either in-process or over qm.sock.
	Conn = local.Conn
	// Appl describes the application that connects, as DISPLAY CONN shows it.
	Appl = api.Appl
	// Handle is an open object of one connection.
	Handle = local.Handle
	// Message is a message with its body, as used by MQGET and MQPUT.
	Message = local.Message
	// Sample is a snapshot of local queues.
	Sample = local.Sample
	// QueueStatus is the status and the definition of one local queue.
	QueueStatus = local.QueueStatus
	// Change is one event of a watch.
	Change = local.Change
	// ChangeKind is the kind of a Change.
	ChangeKind = local.ChangeKind
	// EndMode is how a queue manager ends.
	EndMode = local.EndMode
)

// The kinds of Change. They are bits and may be combined.
const (
	ReadersChanged    = local.ReadersChanged
	AttributesChanged = local.AttributesChanged
	DepthHigh         = local.DepthHigh
	DepthLow          = local.DepthLow
	ClusterChanged    = local.ClusterChanged
)

// ProtocolVersion is the version of the local protocol that this build implements.
const ProtocolVersion = local.ProtocolVersion
