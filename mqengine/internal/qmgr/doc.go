// Package qmgr implements one queue manager as a state machine: queues, handles, units of work, MQSC
// commands, cluster routing and message channels. It has no clock, goroutines, randomness or I/O.
// Step takes an event and the time, and writes the I/O that it needs into Effects. The caller, called
// the shell (package mqengine, or the simulator), performs that I/O. The machine never sees a message
// body, only a reference to it.
//
// A turn is one or more Steps that share one Effects. The machine behaves as if every store unit were
// durable at once. The shell must therefore hold back the replies and frames of a turn until that
// turn's Unit and all earlier ones are durable. Then nothing that leaves the process depends on an
// unsynced record, and the machine need not track syncs.
//
// Implemented: MQOPEN to MQDISC with sharing rules; resolution through aliases, definitions of remote
// queues and the cluster; waits, browse cursors and locks; get by id, selection, priorities, expiry and
// context; groups and segments; units of work and backout counts; report messages and triggering;
// depth, inhibit and some configuration events; dynamic queues; the dead-letter header; MQSC; message
// channels and repositories. Not implemented: signals, distribution lists, asynchronous consume, and
// service-interval and channel events.
//
// Data that the machine generates (dead-letter headers, trigger messages, events) is stored in the
// message's header, and an application receives it in front of the body. When the machine needs a part
// of a body (reports with data, segments), it requests a BodyCopy. Reports, trigger messages and events
// are put at the end of the step that causes them, so that they become durable with it.
//
// Machine consists of parts, which share this package because all use the fields of queues and messages. A part
// points only to parts above it. Reports in the other direction use the interfaces in events.go.
//
//	catalog          objects and their attributes (catalog.go)
//	queues           messages, units of work, waiting gets (queue.go, unit.go)
//	member           the view of the clusters, and publications (member.go)
//	resolver         from a name to a queue, an instance and a channel (resolve.go, route.go)
//	notices          reports, trigger messages, events, dead letters (generated.go)
//	listeners        their commands and status (listener.go)
//	channels         senders and receivers (channels.go)
//	definitions      changes of objects, by commands or by opening a model queue (objects.go)
//	sessions         connections, handles and MQI calls (sessions.go)
//	clusterCommands  MQSC of channels and clusters (clustercmd.go, chancmd.go)
//	commands         all other MQSC (command.go)
//
// Applications can observe three differences from IBM MQ:
//   - A report waits in memory for up to ten seconds until the full repositories locate its reply-to queue.
//   - A waiting get does not block later calls on its connection.
//   - An expired message that reappears after a crash is still expired, and is discarded again.
package qmgr
