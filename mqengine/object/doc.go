// Package object holds object definitions (queues, channels, namelists, the queue manager and others) and
// the attribute table. The parser, printer, DISPLAY, range checks, defaults and documentation all use that
// table. The package covers definitions only; package qmgr holds the contents of queues and the state of
// channels.
//
// The table has the attributes of distributed MQ. Those of missing features, such as exits, LU 6.2,
// publish/subscribe, media recovery and streaming queues, are in it so that common definitions are accepted.
// A non-default value of such an attribute is either rejected (Attr.Absent) or stored without effect
// (Attr.Idle). Attributes for z/OS are rejected as unknown.
//
// The package has no goroutines. Its only state is the table, which never changes.
package object
