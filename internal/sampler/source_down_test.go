package sampler

import (
	"context"
	"errors"
	"testing"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations"
)

func TestStatusAfter(t *testing.T) {
	t.Parallel()
	unavailable := mqi.Errorf("MQCONN", "QM1", mqi.MQRC_Q_MGR_NOT_AVAILABLE, "")
	for want, errs := range map[string][]error{
		StatusDown:    {unavailable, mqi.Errorf("mqweb", "QM1", mqi.MQRC_Q_MGR_NOT_AVAILABLE, ""), mqi.Errorf("MQCONN", "QM1", mqi.MQRC_HOST_NOT_AVAILABLE, "")},
		StatusEnded:   {errors.Join(unavailable, situations.ErrEnded)},
		StatusStandby: {mqi.Errorf("MQCONN", "QM1", mqi.MQRC_STANDBY_Q_MGR, "")},
		"": {
			ibmmq.ErrLoginRefused, errors.New("no library"), mqi.Errorf("MQCONN", "QM1", mqi.MQRC_NOT_AUTHORIZED, ""),
			mqi.Errorf("command server", "", mqi.MQRC_NO_MSG_AVAILABLE, ""), context.DeadlineExceeded, backend.ErrNotConnected,
			errors.Join(context.DeadlineExceeded, mqi.Errorf("MQDISC", "QM1", mqi.MQRC_CONNECTION_BROKEN, "")),
			mqi.Errorf("runmqsc", "QM1", mqi.MQRC_NO_MSG_AVAILABLE, ""), mqi.Errorf("mqweb", "QM1", mqi.MQRC_NO_MSG_AVAILABLE, ""),
			mqi.Errorf("mqweb", "QM1", mqi.MQRC_CONNECTION_BROKEN, ""), endedError{mqi.Errorf("mqweb", "QM1", mqi.MQRC_HOST_NOT_AVAILABLE, "")},
		},
	} {
		for _, err := range errs {
			if got := StatusAfter(err); got != want {
				t.Errorf("%v: status %q, want %q", err, got, want)
			}
		}
	}
}
