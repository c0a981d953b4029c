package trail

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Reading is one interpretation of a text as an ID.
type Reading struct {
	ID ID `json:"id"`
	// As describes the interpretation, such as "hex digits".
	As string `json:"as"`
}

// Readings returns the ids that a text may mean: the text decoded as hex digits, and the bytes of the text
// itself. hexErr is the reason why the text is not valid hex. A blank text and an id of zeros give no ids.
func Readings(text string) (readings []Reading, hexErr error) {
	add := func(id ID, as string) {
		if !slices.ContainsFunc(readings, func(r Reading) bool { return r.ID == id }) {
			readings = append(readings, Reading{id, as})
		}
	}
	id, digits, hexErr := ParseID(text)
	bare := strings.TrimFunc(text, func(r rune) bool { return withoutSpace(r) < 0 || strings.ContainsRune(quotes, r) })
	switch {
	case bare == "", len(bare) == IDDigits && strings.Trim(bare, "0") == "":
		return nil, hexErr
	case hexErr != nil:
	case digits < IDDigits:
		add(id, fmt.Sprintf("only %d of %d hex digits, padded with zeros", digits, IDDigits))
	default:
		add(id, "hex digits")
	}
	if len(bare) >= len(id) { // JMS cuts a longer JMSCorrelationID, such as a UUID
		add(padded(bare, 0), fmt.Sprintf("the first %d bytes of the text", len(id)))
	} else { // JMS and C pad with zeros, COBOL with blanks
		add(padded(bare, 0), "the text, padded with zeros")
		add(padded(bare, ' '), "the text, padded with blanks")
	}
	if !strings.ContainsFunc(text, unicode.IsControl) { // a line end is never part of the id
		add(padded(text, 0), "the text with its outer blanks and quotes")
	}
	return readings, hexErr
}

func padded(text string, pad byte) ID {
	id := ID(bytes.Repeat([]byte{pad}, len(ID{})))
	copy(id[:], text)
	return id
}

// Add merges the result of a search for another id in the same files.
func (f *Found) Add(other *Found) {
	// A message whose MsgId and CorrelId both match is in both results.
	known := slices.Clone(f.Moves)
	for _, m := range other.Moves {
		if !slices.ContainsFunc(known, func(k MoveRecord) bool { return k.Time.Equal(m.Time) && k.MsgID == m.MsgID && k.CorrelID == m.CorrelID }) {
			f.Moves = append(f.Moves, m)
		}
	}
	slices.SortStableFunc(f.Moves, func(a, b MoveRecord) int { return a.Time.Compare(b.Time) })
	f.More = f.More || other.More
	f.dropOldest()
}
