package q

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// qLineMax is the longest input line. It equals MQ's limit for a message.
const qLineMax = 100 << 20

// produce puts one message per input line, or the single message from the options.
func (r *qRun) produce(ctx context.Context) error {
	r.settleContext()
	if err := r.openReplyQueue(ctx); err != nil {
		return err
	}
	if err := r.openOutputs(ctx); err != nil {
		return err
	}
	switch {
	case r.hasText:
		return r.putGiven(ctx)
	case r.whole != "":
		return r.putFile(ctx, r.whole, func(b []byte) ([]byte, error) { return b, nil })
	case r.hexFile != "":
		return r.putFile(ctx, r.hexFile, fromHex)
	case r.file != "":
		f, err := os.Open(r.file)
		if err != nil {
			return cmdutil.Usagef("q: %w", err)
		}
		defer f.Close()
		return r.putLines(ctx, textfile.NewReader(f), false)
	}
	return r.putLines(ctx, r.env.Stdin, cmdutil.IsTerminal(r.env.Stdin))
}

// putGiven puts the message of -M, or runs it if it is a # command.
func (r *qRun) putGiven(ctx context.Context) error {
	if r.text == "?" {
		return r.putText(ctx, r.text)
	}
	err := r.line(ctx, r.text, func(context.Context) (string, error) { return "", errInputEnds })
	if errors.Is(err, errInputEnds) {
		return nil
	}
	return err
}

// putFile puts a whole file as one message.
func (r *qRun) putFile(ctx context.Context, name string, decode func([]byte) ([]byte, error)) error {
	f, err := os.Open(name)
	if err != nil {
		return cmdutil.Usagef("q: %w", err)
	}
	defer f.Close()
	body, err := io.ReadAll(io.LimitReader(f, 3*qLineMax+1))
	if err == nil {
		body, err = decode(body)
	}
	if err == nil && len(body) > qLineMax {
		err = fmt.Errorf("it is longer than %d bytes", qLineMax)
	}
	if err != nil {
		return cmdutil.Usagef("q: %s: %w", name, err)
	}
	return r.putBody(ctx, body)
}

// fromHex decodes pairs of hexadecimal digits, ignoring white space.
func fromHex(text []byte) ([]byte, error) {
	digits := bytes.Join(bytes.Fields(textfile.Unicode(text)), nil)
	body := make([]byte, hex.DecodedLen(len(digits)))
	_, err := hex.Decode(body, digits)
	return body, err
}

// qLine is one line of the input, or the error that ended the input.
type qLine struct {
	text string
	err  error
}

// errInputEnds marks the end of the input, or the line #end.
var errInputEnds = errors.New("the input ends")

// putLines puts lines until the input ends or has #end. A goroutine reads them, because a read from a
// terminal cannot be interrupted. After a signal that goroutine ends with the process.
func (r *qRun) putLines(ctx context.Context, in io.Reader, terminal bool) error {
	lines := make(chan qLine)
	go readLines(ctx, in, lines)
	next := func(ctx context.Context) (string, error) {
		if terminal {
			fmt.Fprint(r.env.Stderr, ">")
		}
		select {
		case line := <-lines:
			if errors.Is(line.err, io.EOF) {
				return "", errInputEnds
			}
			if line.err != nil {
				return "", fmt.Errorf("read messages: %w", line.err)
			}
			return line.text, nil
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	for !r.limited() {
		text, err := next(ctx)
		if err == nil {
			err = r.line(ctx, text, next)
		}
		var wrong *cmdutil.ExitError
		switch {
		case errors.Is(err, errInputEnds):
			return nil
		case terminal && errors.As(err, &wrong) && wrong.Code == cmdutil.ExitUsage:
			fmt.Fprintln(r.env.Stderr, wrong.Err) // on a terminal, the user can retype the line
		case err != nil:
			return err
		}
	}
	return nil
}

func readLines(ctx context.Context, in io.Reader, lines chan<- qLine) {
	b := bufio.NewReaderSize(in, 64<<10)
	for {
		text, err := readLine(b)
		select {
		case lines <- qLine{text, err}:
		case <-ctx.Done():
			return
		}
		if err != nil {
			return
		}
	}
}

// readLine reads a line without its line end. It returns io.EOF only if no text is left.
func readLine(b *bufio.Reader) (string, error) {
	var line []byte
	for {
		part, err := b.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case len(line) > qLineMax:
			return "", fmt.Errorf("a line is longer than %d bytes", qLineMax)
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case errors.Is(err, io.EOF) && len(line) > 0:
			return string(line), nil
		case err != nil:
			return "", err
		}
		return strings.TrimSuffix(string(line[:len(line)-1]), "\r"), nil
	}
}

// line carries out one line of the input.
func (r *qRun) line(ctx context.Context, text string, next func(context.Context) (string, error)) error {
	isCommand := strings.HasPrefix(text, "#") || text == "?"
	switch {
	case r.noCommands || !isCommand:
		return r.putText(ctx, text)
	case text == "?":
		_, err := io.WriteString(r.env.Stderr, qUsage)
		return err
	case text == "#end":
		return errInputEnds
	case strings.HasPrefix(text, "#p"):
		return r.editProperties(ctx, strings.TrimSpace(text[2:]), next)
	}
	c, err := parseQCommand(text)
	if err != nil {
		return cmdutil.Usagef("q: %w", err)
	}
	return r.repeat(ctx, c)
}

// repeat puts the messages of a # command.
func (r *qRun) repeat(ctx context.Context, c qCommand) error {
	if c.commit > 0 {
		before := r.every
		r.every = c.commit
		defer func() { r.every = before }()
	}
	for range c.times {
		if r.limited() {
			break
		}
		size := c.size
		if size < 0 {
			size = 1 + rand.IntN(-size)
		}
		body := c.body(size)
		if c.random {
			fmt.Fprintf(r.env.Stderr, "[Chk.%d]\n", checksum(body))
		}
		if r.filter != "" && !bytes.Contains(body, []byte(r.filter)) {
			continue
		}
		if err := r.putBody(ctx, body); err != nil {
			return err
		}
		if err := r.pause(ctx, c.delay); err != nil {
			return err
		}
	}
	if c.commit > 0 {
		return r.flush(ctx)
	}
	return nil
}

// putText puts a line.
func (r *qRun) putText(ctx context.Context, text string) error {
	if r.filter != "" && !strings.Contains(text, r.filter) {
		return nil
	}
	if r.newline {
		text += "\n"
	}
	return r.putBody(ctx, []byte(text))
}

// putBody puts one new message. With -r+ it waits for the reply.
func (r *qRun) putBody(ctx context.Context, body []byte) error {
	md := mqi.NewMD()
	md.Format = "MQSTR"
	r.applyOptions(&md)
	var options int32
	if r.put.msg == nil {
		options = mqi.MQPMO_NEW_MSG_ID
	}
	res, err := r.putAll(ctx, &local.Message{MD: md, Props: r.properties, Body: body}, options)
	if err != nil {
		return err
	}
	if err := r.count(ctx); err != nil {
		return err
	}
	if r.waitReply {
		return r.await(ctx, res)
	}
	return nil
}
