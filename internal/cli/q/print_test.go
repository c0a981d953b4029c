package q

import (
	"bytes"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

func TestPrint_ASendersTextsHaveNoControlCharacters(t *testing.T) {
	t.Parallel()
	const sent, shown = "é\x1b[2J\n\u009b\u202e", "é?[2J???"
	var out bytes.Buffer
	listProperties(&out, []mqi.Property{{Name: sent, Type: 's', Value: []byte(sent)}})
	describeMD(&out, &mqi.MD{ReplyToQ: sent, PutApplName: sent}, 3)
	if n := strings.Count(out.String(), shown); n != 4 {
		t.Errorf("%d of 4 texts are clean: %q", n, out.String())
	}
}
