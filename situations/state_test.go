package situations

import (
	"testing"
	"time"
)

func TestState_Codec_KeepsEverything(t *testing.T) {
	t.Parallel()
	s := State{
		Phase: Recovering, Count: 3, Held: 90 * time.Second, LastGood: time.Unix(5, 6).UTC(), Opened: time.Unix(1, 0).UTC(),
		Acted: true, LastActed: time.Unix(2, 0).UTC(), Epoch: 7, Sequence: 8, Gone: 1, History: 5, Flapping: true, Disarmed: true,
		Claim: "DCQ1", Fingerprint: 1 << 63, Cluster: "C1", Summary: "s", Description: "d",
	}
	b, err := s.encode()
	if err != nil {
		t.Fatal(err)
	}
	got, err := decodeState(b)
	if err != nil {
		t.Fatal(err)
	}
	if got != s {
		t.Errorf("got %+v\nwant %+v", got, s)
	}
	again, err := got.encode()
	if err != nil || string(again) != string(b) {
		t.Errorf("encoding it again gives other bytes:\n%s\n%s (%v)", b, again, err)
	}
}

func TestState_Decode_RejectsInvalidRecords(t *testing.T) {
	t.Parallel()
	for _, bad := range []string{"", "{", "[]", "{}", `{"v":2}`, `{"v":1,"phase":9}`, `{"v":1,"count":-1}`, `{"v":1,"phase":"open"}`} {
		if _, err := decodeState([]byte(bad)); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

// FuzzState checks that any bytes either fail to decode or give a state that survives a round trip.
func FuzzState(f *testing.F) {
	f.Add([]byte(`{"v":1,"phase":2,"acted":true,"epoch":5,"seq":1}`))
	f.Add([]byte(`{"v":1,"held":9223372036854775807,"good":-1}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := decodeState(data)
		if err != nil {
			return
		}
		b, err := s.encode()
		if err != nil {
			t.Fatal(err)
		}
		if again, err := decodeState(b); err != nil || again != s {
			t.Errorf("%+v becomes %+v (%v)", s, again, err)
		}
	})
}
