package mqengine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// script runs the MQSC commands of an input in order.
type script struct {
	conn    local.Conn
	name    string // file name; blank if the input is not a file
	inserts mqsc.Insertions
	// refused is called for each refused command. If it returns an error, the script ends.
	refused func(*ScriptError) error
	// remark, if not nil, receives the remarks on commands that had less effect than in MQ.
	remark func(*ScriptError)
	// done, if not nil, receives the result of each successful command.
	done func(mqsc.Result)
}

// run runs the commands up to END or the end of the input. It stops at the first error.
func (s *script) run(ctx context.Context, in io.Reader) error {
	r := mqsc.NewReader(in)
	for {
		it, err := r.Next()
		if errors.Is(err, io.EOF) || (err == nil && it.End) {
			return nil
		}
		if notText := (*mqsc.NotTextError)(nil); errors.As(err, &notText) && s.name != "" {
			return &UnreadableError{fmt.Errorf("%s: %w", s.name, err)}
		}
		if err != nil {
			return s.at(0, err)
		}
		if it.Err == nil && it.Text == "" {
			continue
		}
		if err := s.command(ctx, it); err != nil {
			return err
		}
	}
}

func (s *script) at(line int, err error) error {
	switch {
	case s.name == "" && line == 0:
		return err
	case s.name == "":
		return fmt.Errorf("line %d: %w", line, err)
	case line == 0:
		return fmt.Errorf("%s: %w", s.name, err)
	}
	return fmt.Errorf("%s:%d: %w", s.name, line, err)
}

func (s *script) command(ctx context.Context, it mqsc.Item) error {
	note := func(why string) *ScriptError {
		return &ScriptError{File: s.name, Line: it.Line, Text: oneLine(it.Text), Why: oneLine(why)}
	}
	if it.Err != nil {
		return s.refused(note(it.Err.Error()))
	}
	text, blank := s.inserts.Expand(it.Text)
	cmd, err := mqsc.ParseCommand(text)
	if err != nil {
		return s.refused(note(err.Error()))
	}
	res, err := s.conn.Command(ctx, cmd)
	if err != nil {
		return s.at(it.Line, err)
	}
	if err := res.Err(); err != nil {
		return s.refused(note(err.Error()))
	}
	if remarks := append(mqsc.BlankInserts(blank), mqsc.Remarks(res.Responses)...); len(remarks) > 0 && s.remark != nil {
		s.remark(note(responsesText(remarks)))
	}
	if s.done != nil {
		s.done(res)
	}
	return nil
}

func responsesText(rs []mqsc.Response) string {
	texts := make([]string, len(rs))
	for i, r := range rs {
		texts[i] = r.ID + ": " + r.Text
	}
	return strings.Join(texts, " ")
}

func oneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' {
			return ' '
		}
		return r
	}, s)
}
