package api

import (
	"time"
)

// OwnListener is the name of the listener on the address of mqengine.Options.Listen.
const OwnListener = "SYSTEM.DEFAULT.LISTENER.TCP"

// ListenerOfCreation is MQ's name for the listener that crtmqm -p creates. Scripts use it to refer to the
// queue manager's default listener, so it stands for OwnListener unless an object has this name.
const ListenerOfCreation = "SYSTEM.LISTENER.TCP.1"

// SlowSync is the SYNCTIME from which a disk counts as slow.
const SlowSync = 200 * time.Millisecond

// Release is the release of situationd that this engine belongs to: the changelog's first number, unless the program
// sets another at its start. DISPLAY QMSTATUS shows it in INSTDESC, after ReleasePrefix.
var Release = "0.13.0"

// ReleasePrefix begins the INSTDESC of an embedded queue manager.
const ReleasePrefix = "situationd "

// NeedsCertificate begins the reason for which a channel from another host is refused without TLS.
const NeedsCertificate = "another host needs a TLS certificate"
