package redact

import "testing"

func TestArguments_HidesWhatTheOutputRepeats(t *testing.T) {
	t.Parallel()
	args := []string{"--silent", "-u", "deploy:hunter", "-H", "X-Key: Tr0ub4dor", "-pswordfish", "letmein", "page failed for ${QUEUE} KEY=sesame", "http://example.org/"}
	for output, want := range map[string]string{
		"bad login deploy:hunter":      "bad login ***",
		"hunter, Tr0ub4dor, swordfish": "***, ***, ***",
		"Basic ZGVwbG95Omh1bnRlcg==":   "Basic ***",
		"letmein sesame":               "*** ***",
		"--silent failed for ORDERS":   "--silent failed for ORDERS",
		"no route to example.org":      "no route to example.org",
	} {
		if got := Arguments(output, args); got != want {
			t.Errorf("%s became %s, want %s", output, got, want)
		}
	}
}
