package backend

import (
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

// The listener ends with its queue manager, so a client gets a different reason code than a local connection.
func TestOrderlyEnd_LastsWhileTheQueueManagerIsDown(t *testing.T) {
	t.Parallel()
	for _, reason := range []mqi.Reason{mqi.MQRC_Q_MGR_NOT_AVAILABLE, mqi.MQRC_HOST_NOT_AVAILABLE} {
		for _, quiesced := range []bool{false, true} {
			if got := (&Link{ending: quiesced}).isOrderlyEnd(reason); got != quiesced {
				t.Errorf("%v, quiesced %v: got %v", reason, quiesced, got)
			}
		}
	}
}
