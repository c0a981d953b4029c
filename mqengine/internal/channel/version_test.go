package channel

import (
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

func TestSender_RefusesAReceiverBeforeTheLastRelease(t *testing.T) {
	for version, want := range map[int]mqi.ChannelStatus{1: mqi.MQCHS_RETRYING, 3: mqi.MQCHS_RETRYING, 4: mqi.MQCHS_RUNNING} {
		w := newDefaultPair(t, nil)
		w.putOne()
		w.connect()
		w.deliverToReceiver()
		accept := decode(t, w.toS[0])
		accept.Version = version
		w.toS[0] = encode(accept)
		w.deliverToSender()
		w.want(want)
	}
}
