package runmqsc

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine/mqsc"
)

func field(key, value string) mqsc.Field { return mqsc.Field{Key: key, Values: []string{value}} }

// runmqsc prints a description without quotes. The parser must not read it as attributes, whether it is in
// the first column, in the second, or on its own line.
func TestParse_Description_NeverBecomesAttributes(t *testing.T) {
	t.Parallel()
	for _, descr := range []string{
		"see 1) QUEUE(ORDERS)", "a) IPPROCS(5", "a)  IPPROCS(5)", "x) NOTRIGGER", ":-) (", "(", ")", "open ( never closed",
		"a long description that has 1) its own line 2) CURDEPTH(9)", "in columns)" + strings.Repeat(" ", 23) + "QUEUE(ORDERS",
	} {
		for before := range 2 {
			fields := append([]mqsc.Field{field("QUEUE", "REPLIES"), field("CURDEPTH", "1")}[:before+1],
				field("DESCR", descr), field("IPPROCS", "0"), field("PUT", "ENABLED"))
			got := parse(mqsc.Response{ID: "AMQ8409I", Text: "Details.", Fields: fields}.String())[0].Fields
			if strings.HasPrefix(descr, "in columns") && len(got) == len(fields) {
				got[before+1] = fields[before+1] // runs of blanks in it may be lost
			}
			if diff := cmp.Diff(fields, got); diff != "" {
				t.Errorf("DESCR(%s) behind %d attributes:\n%s", descr, before+1, diff)
			}
		}
	}
}

func TestParse_ConnectionWithHandles_HasARecordForEach(t *testing.T) {
	t.Parallel()
	got := parse(`AMQ8276I: Display Connection details.
   CONN(1A2B3C4D00000040)
   TYPE(HANDLE)

   OBJNAME(REQUESTS)                       OBJTYPE(QUEUE)
   OPENOPTS(MQOO_INPUT_SHARED)

   OBJNAME(REPLIES)                        OBJTYPE(QUEUE)
   OPENOPTS(MQOO_OUTPUT)
`)
	var lines []string
	for _, r := range got {
		lines = append(lines, r.Value("CONN")+" "+r.Value("OBJNAME")+" "+r.Value("OPENOPTS"))
	}
	if diff := cmp.Diff([]string{"1A2B3C4D00000040 REQUESTS MQOO_INPUT_SHARED", "1A2B3C4D00000040 REPLIES MQOO_OUTPUT"}, lines); diff != "" {
		t.Error(diff)
	}
}
