package probe

import (
	"fmt"
	"testing"
)

// The reader accepts other systems' line ends and byte order marks, or reports an error. It must not drop an
// item silently, because the item would then count as deleted.
func TestItemReader_OutputOfOtherSystems(t *testing.T) {
	t.Parallel()
	const a, b = `{"item":"a"}`, `{"item":"b"}`
	for output, want := range map[string]string{
		"\ufeff" + a + "\r\n" + b: "ab",
		a + "\r" + b:              "ab",
		a + b:                     "ab",
		`{"item":7}`:              "7",
		a + "," + b:               "error",
		a + "}":                   "error",
	} {
		got := ""
		r := &itemReader{sample: func(items []item, err error) {
			for _, it := range items {
				got += it.name
			}
			if err != nil {
				got = "error"
			}
		}}
		fmt.Fprintln(r, output+"\n"+`{"end":true}`)
		if got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
