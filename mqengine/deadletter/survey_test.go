package deadletter

import (
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

func TestOriginQMgr(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"AMQ QM1     \x11\xb0\x3b\x87": "QM1", "AMQ PAYMENTS\x11\xb0\x3b\x87": "PAYMENTS*",
		"AMQ QM1     wxyz":     "QM1", // the trailing bytes happen to be letters
		"AMQ QM1         \x01": "QM1", "AMQ PAYMENTS.LON\x01": "PAYMENTS.LON*", "AMQ \x01\x02": "", "ID:1234": "",
	} {
		var id mqi.MsgId
		copy(id[:], text)
		if got := originQMgr(id); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}
