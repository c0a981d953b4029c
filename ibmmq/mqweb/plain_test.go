package mqweb

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqsc"
)

func drawItem(t *rapid.T) string {
	values := []string{`"A"`, `"a b  "`, `""`, `"yes"`, `"no"`, `"1, 2"`, `0`, `17`, `-1`, `01`, `1.5`, `-`, `null`, `["x"]`, `"é"`, `"\"},]"`, `"\\"`, "\"\t\""}
	var members []string
	for _, key := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"queue", "curdepth", "trigger", "qtime", "objects"}), 0, 4, rapid.ID).Draw(t, "keys") {
		members = append(members, `"`+key+`"`+rapid.SampledFrom([]string{":", ":", " :\n"}).Draw(t, "colon")+rapid.SampledFrom(values).Draw(t, "value"))
	}
	head := rapid.SampledFrom([]string{``, `"completionCode":0,"reasonCode": 0,`, `"completionCode":2,"reasonCode":2035,`}).Draw(t, "head")
	return `{` + head + `"parameters":{` + strings.Join(members, ",") + `}}`
}

// The fast reader accepts the same input as encoding/json and returns the same fields.
func TestReader_AgreesWithPackageJSON(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		items := rapid.SliceOfN(rapid.Custom(drawItem), 0, 3).Draw(t, "items")
		body := `{"commandResponse": [` + strings.Join(items, ", ") + `], "overallCompletionCode": 0}`
		if rapid.IntRange(0, 3).Draw(t, "cut") == 0 {
			body = body[:rapid.IntRange(0, len(body)-1).Draw(t, "length")]
		}
		got, err := newReplyReader(iotest.OneByteReader(strings.NewReader(body)), "QLOCAL").read()
		if valid := json.Valid([]byte(body)); valid != (err == nil) {
			t.Fatalf("%s: valid is %t, but the error is %v", body, valid, err)
		} else if !valid {
			return
		}
		var want []mqsc.Response
		for _, text := range items {
			slow := newReplyReader(nil, "QLOCAL")
			if err := unmarshal([]byte(text), &slow.item); err != nil {
				t.Fatal(err)
			}
			want = append(want, slow.responses()...)
		}
		for _, r := range slices.Concat(want, got.result.Responses) {
			slices.SortFunc(r.Fields, func(a, b mqsc.Field) int { return strings.Compare(a.Key, b.Key) })
		}
		if diff := cmp.Diff(want, got.result.Responses); diff != "" {
			t.Fatalf("%s (-json +quick):\n%s", body, diff)
		}
	})
}

func TestReader_ReadsAPlainItemWithFewAllocations(t *testing.T) {
	var p fastReader
	item := []byte(`{"completionCode":0,"parameters":{"curdepth":0,"put":"ENABLED","queue":"APP.1","trigger":"no"},"reasonCode":0}`)
	if n := testing.AllocsPerRun(10, func() { _ = p.readFields(item)[3] }); n > 2 {
		t.Errorf("%v allocations for an item like the one before, want 2", n)
	}
}
