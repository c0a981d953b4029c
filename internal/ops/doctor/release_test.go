package doctor

import (
	"strings"
	"testing"

	"github.com/situationd/situationd"
	"github.com/situationd/situationd/mqengine/api"
)

func TestOlderRelease_NamesOnlyAnOlderOne(t *testing.T) {
	t.Parallel()
	for description, want := range map[string]string{
		"": "0.12.0 or an earlier one", "situationd 0.9.9": "release 0.9.9,",
		"situationd " + api.Release: "", "situationd " + api.Release + "-dev.1": "", "situationd 100.0.0": "",
	} {
		got := OlderRelease(map[string]string{"INSTDESC": description})
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%q: %q, want %q", description, got, want)
		}
	}
	if got := OlderRelease(nil); got != "" {
		t.Errorf("without an answer: %q", got)
	}
}

func TestRelease_IsTheFirstOfTheChangelog(t *testing.T) {
	t.Parallel()
	if _, releases, _ := strings.Cut(situationd.Changelog, "\n## "); !strings.HasPrefix(releases, api.Release+" ") {
		t.Errorf("the changelog begins with %.20q; write that number in api.Release", releases)
	}
}
