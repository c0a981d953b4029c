package textfile

import (
	"errors"
	"testing"
)

func TestDecode_ReadsUnicode(t *testing.T) {
	for _, saved := range []string{"Łó\ufffd", "\ufeffŁó\ufffd", "Łó\ufffd\x1a", "\xff\xfe\x41\x01\xf3\x00\xfd\xff", "\xfe\xff\x01\x41\x00\xf3\xff\xfd"} {
		if text, err := Decode([]byte(saved)); text != "Łó\ufffd" || err != nil {
			t.Errorf("%q: %q, %v", saved, text, err)
		}
	}
}

func TestDecode_RefusesOtherBytes(t *testing.T) {
	for saved, want := range map[string]NotTextError{
		"a\r\nb\rü \xa3\xf3d\x9f\n": {3, 3, 0xa3}, // Windows-1250
		"\ufeff\nf\xfcr":            {2, 2, 0xfc},
		"a\x00b\x00":                {1, 2, 0}, // UTF-16 without its mark
	} {
		_, err := Decode([]byte(saved))
		if got, ok := errors.AsType[*NotTextError](err); !ok || *got != want {
			t.Errorf("%q: %#v, want %v", saved, err, want)
		}
	}
}
