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
