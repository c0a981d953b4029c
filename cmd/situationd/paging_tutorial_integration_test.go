//go:build integration

package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The tutorial runs from start to end, with a real Alertmanager and mail server. The on-call address gets the page
// that the tutorial shows.
func TestPaging_Tutorial(t *testing.T) {
	t.Parallel()
	s := newEmbeddedSite(t)
	s.play(
		s.tutorial(),
		s.commands("Protect the queue", "Try an outage"),
		"command -v aiosmtpd prometheus-alertmanager",
		s.commands("Get paged"),
		"eventually grep -qx 'got: late' out",
	)
	mail := regexp.MustCompile(`(?ms)^Subject: .*`).FindString(readText(t, filepath.Join(s.root, "out")))
	times := regexp.MustCompile(`\d\d:\d\d:\d\d|\b(\d+m)?\d+s\b|\b\d+m\b|go-\d+`)
	for line := range strings.Lines(fenced(t, withoutIBM, "text")[0]) {
		if !strings.Contains(times.ReplaceAllString(mail, "#"), times.ReplaceAllString(strings.TrimSpace(line), "#")) {
			t.Fatalf("the tutorial shows %q, but the mail is:\n%s", line, mail)
		}
	}
}
