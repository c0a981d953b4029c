package cli

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
)

func TestWriteAttention_NamesSituationdWhenItDidNothing(t *testing.T) {
	t.Parallel()
	concern := httpapi.Concern{Item: "Q", Problem: "2 messages wait.", Did: "Nothing: the rule only observes.", Helps: "Start the reader."}
	var last string
	writeAttention(&httpapi.Attention{NeedYou: 1, Problems: []httpapi.Concern{concern}}, func(format string, args ...any) { last = fmt.Sprintf(format, args...) })
	if want := "needs you: Q: 2 messages wait. situationd did nothing: the rule only observes. Start the reader."; last != want {
		t.Errorf("got %q, want %q", last, want)
	}
}
