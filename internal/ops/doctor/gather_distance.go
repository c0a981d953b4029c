package doctor

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	library "github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
)

const (
	tripsPerMessage = 3 // browse, get and put
	// distantTrip is the round trip at which 5,000 messages, IBM's default MAXDEPTH, need half of the default max_wait.
	distantTrip = 2 * time.Millisecond
	// These limits give a busy host many chances of one undisturbed round trip.
	maxTrips      = 200
	measuringTime = 5 * time.Second
	// steadyTrips is the number of calls that must be within a fifth of the quickest.
	steadyTrips = 5
)

// distance reports a client connection that makes moves slow.
func (x *examination) distance(ctx context.Context, link *backend.Link) {
	conn, _, _ := link.Conn() // the other checks report a lost connection
	ibm, isIBM := conn.(*ibmmq.Conn)
	if !isIBM || x.cfg.QueueManager.MQI.Binding != "client" {
		return
	}
	if runner, ok := ibm.Library().(*library.Runner); ok {
		_ = runner.WithMQI(ctx, func(c local.Conn) error {
			// Without a unit of work, MQBACK needs neither the command server nor the disk.
			x.measureDistance(func() error { return c.Back(ctx) })
			return nil
		})
	}
}

// measureDistance judges by the quickest calls, because load delays calls unevenly and distance delays all alike.
func (x *examination) measureDistance(call func() error) {
	var trips []time.Duration
	for end := time.Now().Add(measuringTime); len(trips) < maxTrips && time.Now().Before(end); {
		began := time.Now()
		err := call()
		took := time.Since(began)
		if err != nil || took < distantTrip {
			return
		}
		trips = append(trips, took)
	}
	slices.Sort(trips)
	if isSteady := len(trips) >= steadyTrips && trips[steadyTrips-1] <= trips[0]*6/5; !isSteady {
		x.report.Add(apitype.CheckNote, "distance", "run doctor again", "not measured, because a host or the network is too busy")
		return
	}
	quickest := trips[0]
	state := apitype.CheckNote
	if x.moves {
		state = apitype.CheckWarning
	}
	perMinute := int(time.Minute / (tripsPerMessage * quickest))
	x.report.Add(state, "distance", "run the daemon on the host of "+x.report.QMgr+", or in the same data centre",
		"a round trip to %s takes %.1f ms, so a queue's messages move at no more than %s a minute",
		x.report.QMgr, quickest.Seconds()*1000, wording.Number(perMinute))
}
