// Package mqitest supports tests of the MQI path on hosts without IBM MQ. It builds a C stand-in for
// libmqm_r.so, and the helper program situationd-mqi.
//
// The stand-in forwards MQI calls to embedded queue managers over their sockets. It is as strict as IBM's
// library: handles belong to threads, structures have versions, and strings are returned padded with blanks.
// Environment variables make it install signal handlers, inject faults, require a password and limit the
// supported structure versions. The files in standin describe them.
//
// Only tests import the package.
package mqitest
