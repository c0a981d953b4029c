package catalog

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestKinds_HaveAnAlertOrAReason(t *testing.T) {
	t.Parallel()
	for _, k := range Kinds() {
		hasAlert, hasReason := k.Alert != "", k.NoAlert != ""
		switch {
		case k.Title == "", *KindOf(k.Code) != k:
			t.Errorf("%s lacks a title, or has two rows", k.Code)
		case k.Level >= NeedsYou && hasAlert == hasReason:
			t.Errorf("%s needs a person, so it must have either an alert or the reason for none", k.Code)
		case strings.HasPrefix(k.Done, "Nothing"):
			t.Errorf("%s: a page shows %q without a label, so it must be a whole sentence", k.Code, k.Done)
		case k.Level == Pages && !hasAlert, k.Level == Listed && hasAlert:
			t.Errorf("%s has the level %q and the alert %q", k.Code, k.Level, k.Alert)
		}
	}
}

func TestKinds_AreInTheManual(t *testing.T) {
	t.Parallel()
	_, page, _ := strings.Cut(read(t, "../../../docs/reference/findings.md"), "\n## Problems\n")
	page, _, _ = strings.Cut(page, "\n## Safety checks\n")
	rows := map[string]string{}
	for _, m := range regexp.MustCompile("(?m)^\\| (\\[?`.*?) (\\|.*)$").FindAllStringSubmatch(page, -1) {
		for entry := range strings.SplitSeq(m[1], ", ") {
			rows[strings.Split(entry, "`")[1]] = entry + " " + m[2]
		}
	}
	for _, k := range Kinds() {
		link := "../alerts.md#" + strings.ToLower(k.Alert)
		want := fmt.Sprintf("`%s` | %s |", k.Code, k.Level)
		switch {
		case k.Level == Listed:
			want = fmt.Sprintf("`%s` |", k.Code)
		case strings.HasPrefix(rows[k.Code], "["):
			want = fmt.Sprintf("[`%s`](%s) | %s |", k.Code, link, k.Level)
		case k.Alert != "":
			want += fmt.Sprintf(" [%s](%s) |", k.Alert, link)
		}
		if !strings.HasPrefix(rows[k.Code], want) {
			t.Errorf("findings.md needs a row that begins with: | %s", want)
		}
		delete(rows, k.Code)
	}
	for code := range rows {
		t.Errorf("findings.md lists %s, which the table lacks", code)
	}
}

func TestLastingWarning_IsThatOfPrometheus(t *testing.T) {
	t.Parallel()
	m := regexp.MustCompile(`(?s)alert: SituationdWarning\n.*?for: (\w+)`).FindStringSubmatch(read(t, "../../../examples/prometheus.rules.yml"))
	if want := fmt.Sprintf("%.0fm", LastingWarning.Minutes()); m == nil || m[1] != want {
		t.Errorf("SituationdWarning should wait for %s: %q", want, m)
	}
}
