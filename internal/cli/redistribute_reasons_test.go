package cli

import (
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/redistribute"
)

// Each reason why messages stay must appear in every output. This catches a new reason that one output omits.
func TestSkipped_EveryReason_IsInTablesAndJSON(t *testing.T) {
	t.Parallel()
	line, seen := regexp.MustCompile(`(?m)^ +7  stay: (.+)$`), map[string]bool{}
	for i := range reflect.TypeFor[redistribute.Skipped]().NumField() {
		var skipped redistribute.Skipped
		reflect.ValueOf(&skipped).Elem().Field(i).SetInt(7)
		name, left := reflect.TypeOf(skipped).Field(i).Name, actions.LeftOf(&skipped)
		forecast := apitype.NewForecast("Q", "QM1", &redistribute.Forecast{Depth: 7, Skipped: skipped})
		run := apitype.Redistribution{Left: left, Skipped: apitype.SkipCountsOf(&left)}
		var before, after, document strings.Builder
		for _, err := range []error{printForecast(&before, &forecast), printRun(&after, &run), printAs(&document, "json", &forecast, printForecast)} {
			if err != nil {
				t.Fatal(err)
			}
		}
		reasons := line.FindAllString(before.String(), -1)
		isRepeated := len(reasons) == 1 && seen[reasons[0]] && name != "Failed" // a move by hand counts those as backed out
		if len(reasons) != 1 || isRepeated || !line.MatchString(after.String()) || !strings.HasPrefix(leftText(&left), "7 ") {
			t.Fatalf("%s: forecast\n%srun\n%sstatus %s", name, &before, &after, leftText(&left))
		}
		seen[reasons[0]] = true
		var decoded struct{ Left map[string]int }
		if err := json.Unmarshal([]byte(document.String()), &decoded); err != nil {
			t.Fatal(err)
		}
		total := 0
		for _, n := range decoded.Left {
			total += n
		}
		if total != 7 || skipped.Total() != 7 || left.Unmovable()+left.Astray() != 7 {
			t.Errorf("%s: the totals differ; JSON has %v", name, decoded.Left)
		}
	}
}
