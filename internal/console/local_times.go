package console

import (
	"bytes"
	"regexp"
	"sync"
	"time"
)

// utcStamp matches the spellings of a time in the sentences of journals, alerts and other members.
var utcStamp = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(` 2\d{3}-\d\d-\d\d(?:T\d\d:\d\d:\d\d(?:\.\d+)?Z| \d\d:\d\d UTC)`)
})

// withLocalTimes respells those times in a rendered page as formatClock does. It leaves attributes and commands as they are.
func withLocalTimes(page []byte, now time.Time) []byte {
	var out []byte
	from := 0
	for _, at := range utcStamp().FindAllIndex(page, -1) {
		stamp := string(page[at[0]+1 : at[1]])
		tag := page[max(0, bytes.LastIndexByte(page[:at[0]], '<')):at[0]]
		t, err := time.Parse(time.RFC3339, stamp)
		if err != nil {
			t, err = time.Parse("2006-01-02 15:04 MST", stamp)
		}
		if err == nil && bytes.Contains(tag, []byte(">")) && !bytes.HasPrefix(tag, []byte("<code")) {
			out = append(append(out, page[from:at[0]+1]...), formatClock(t, now)...)
			from = at[1]
		}
	}
	return append(out, page[from:]...)
}
