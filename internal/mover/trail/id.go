package trail

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"unicode"
)

// ID is a MsgId or a CorrelId.
type ID [24]byte

// IDDigits is the length of an ID in hex digits.
const IDDigits = 2 * len(ID{})

// String returns the id as IBM's tools print it, in upper-case hex digits.
func (id ID) String() string { return fmt.Sprintf("%X", id[:]) }

// MarshalText implements encoding.TextMarshaler.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText parses the format of String.
func (id *ID) UnmarshalText(text []byte) error {
	if len(text) != IDDigits {
		return fmt.Errorf("an id must have %d hex digits, not %d", IDDigits, len(text))
	}
	_, err := hex.Decode(id[:], text)
	return err
}

// quotes may surround an id that was copied from a log or a document.
const quotes = "'\"‘’“”"

// ParseID reads an id as people copy it from logs and tools: hex digits of either case, alone, after
// 0x or JMS's ID:, or in X'...'. Spaces, colons and hyphens between the digits are ignored. A short
// id is padded with zeros, as MQ pads it; digits is the length before that.
func ParseID(text string) (id ID, digits int, err error) {
	s := strings.Trim(strings.ToUpper(strings.Map(withoutSpace, text)), quotes)
	for _, prefix := range []string{"ID:", "0X", "X"} {
		s = strings.TrimPrefix(s, prefix) // a shell removes the quotes of X'...'
	}
	s = strings.NewReplacer(":", "", "-", "").Replace(strings.Trim(s, quotes))
	for _, r := range s {
		if !strings.ContainsRune("0123456789ABCDEF", r) {
			return id, 0, fmt.Errorf("%.60q is not in hex digits; a MsgId or CorrelId has %d of them", text, IDDigits)
		}
	}
	if len(s) == 0 || len(s) > IDDigits || len(s)%2 != 0 {
		return id, 0, fmt.Errorf("a MsgId or CorrelId must have %d hex digits, but %.60q has %d", IDDigits, text, len(s))
	}
	if _, err := hex.Decode(id[:], []byte(s)); err != nil {
		return id, 0, err
	}
	if id == (ID{}) {
		return id, 0, errors.New("an id of all zeros identifies no message; give the message's other id (MsgId or CorrelId)")
	}
	return id, len(s), nil
}

// withoutSpace drops spaces, and the invisible characters that text copied from a web page may contain.
func withoutSpace(r rune) rune {
	if unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) {
		return -1
	}
	return r
}
