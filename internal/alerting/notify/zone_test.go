package notify

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

func TestOutgoing_AnyZone_TimesAreUTC(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 3, 15, 8, 0, 0, 0, time.FixedZone("east", 9*3600))
	for ends, resolved := range map[string]time.Time{"23:04:00Z": {}, "23:01:00Z": at.Add(time.Minute)} {
		a := SentAlert{StartsAt: at, ResolvedAt: resolved}
		body, err := json.Marshal(a.toAPI("id", at))
		must(t, err)
		if want := `"startsAt":"2026-03-14T23:00:00Z","endsAt":"2026-03-14T` + ends; !strings.Contains(string(body), want) {
			t.Errorf("%s, want %s", body, want)
		}
	}
}
