package triage

import (
	"encoding/json"
	"strings"
)

// Text is a sentence with names, links and emphasis. In JSON it is plain text.
type Text []Span

// Span is a piece of a Text.
type Span struct {
	Text string
	Kind SpanKind
	To   string // a link's address, relative to the console's root
}

// SpanKind is the style of a Span.
type SpanKind uint8

// The kinds of a Span.
const (
	PlainSpan  SpanKind = iota
	StrongSpan          // the important part of the sentence
	CodeSpan            // a command, or an attribute in MQSC's spelling
	NameSpan            // text that came from the queue manager
	LinkSpan
)

// Plain returns a span without a style.
func Plain(s string) Span { return Span{Text: s} }

// Strong returns a StrongSpan.
func Strong(s string) Span { return Span{Text: s, Kind: StrongSpan} }

// Code returns a CodeSpan.
func Code(s string) Span { return Span{Text: s, Kind: CodeSpan} }

// Name returns a NameSpan.
func Name(s string) Span { return Span{Text: s, Kind: NameSpan} }

// Link returns a LinkSpan.
func Link(s, to string) Span { return Span{Text: s, Kind: LinkSpan, To: to} }

func (t Text) String() string {
	var b strings.Builder
	for _, s := range t {
		b.WriteString(s.Text)
	}
	return b.String()
}

// MarshalJSON writes the plain text.
func (t Text) MarshalJSON() ([]byte, error) { return json.Marshal(t.String()) }

// UnmarshalJSON reads plain text from another daemon.
func (t *Text) UnmarshalJSON(b []byte) error {
	var s string
	if err := json.Unmarshal(b, &s); err != nil {
		return err
	}
	*t = nil
	if s != "" {
		*t = Text{Plain(s)}
	}
	return nil
}

// commands returns the texts of the code spans.
func (t Text) commands() (out []string) {
	for _, s := range t {
		if s.Kind == CodeSpan {
			out = append(out, s.Text)
		}
	}
	return out
}
