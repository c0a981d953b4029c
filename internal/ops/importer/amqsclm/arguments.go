package amqsclm

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Command is one command line, checked as AMQSCLM checks it.
type Command struct {
	QMgrs       []string // -m; several if command lines differ only in this option
	Cluster     string   // -c
	Mask        string   // -q
	File        string   // -f
	Queues      []string // names and masks: the mask, or the lines of the file
	Interval    time.Duration
	hasInterval bool   // -i was given
	Move        bool   // -t
	UseQ        string // -u: LOCAL, QMGR or blank
	missing     []string
}

// The option letters that take a value, and those that do not.
const (
	withValue    = "mcqfrliu"
	withoutValue = "tdsv"
)

const (
	standardInterval = 300 * time.Second
	longestInterval  = 86400
	nameLength       = 48
	maxQueues        = 10_000
)

// isProgram reports whether a word is the name or path of the AMQSCLM program.
func isProgram(word string) bool {
	base := strings.ToLower(path.Base(strings.ReplaceAll(word, `\`, "/")))
	return base == "amqsclm" || base == "amqsclmc" || base == "amqsclm.exe"
}

// Parse reads one or more command lines. Each may start with the program's name, which also separates them.
// read returns the text of the file that -f names.
func Parse(args []string, read func(name string) (string, error)) ([]*Command, error) {
	lines := splitLines(args)
	if len(lines) == 0 {
		return nil, errors.New("there are no arguments; give those of a running AMQSCLM: -m QM2 -c C1 -q DCQ1 -t")
	}
	var out []*Command
	for _, line := range lines {
		c, err := parseOne(line)
		if err != nil {
			return nil, err
		}
		if err := c.queues(read); err != nil {
			return nil, err
		}
		if twin := slices.IndexFunc(out, c.sameRule); twin >= 0 {
			if !slices.Contains(out[twin].QMgrs, c.QMgrs[0]) {
				out[twin].QMgrs = append(out[twin].QMgrs, c.QMgrs...)
			}
			continue
		}
		out = append(out, c)
	}
	return out, nil
}

// splitLines splits the arguments at each occurrence of the program's name. The value of an option never
// counts as that name, even if a folder or queue is named after the program.
func splitLines(args []string) (lines [][]string) {
	isValue := false
	for i, a := range args {
		program := !isValue && isProgram(a)
		if program || i == 0 {
			lines = append(lines, nil)
		}
		if !program {
			lines[len(lines)-1] = append(lines[len(lines)-1], a)
		}
		isValue = !isValue && len(a) == 2 && a[0] == '-' && strings.IndexByte(withValue, a[1]) >= 0
	}
	return lines
}

func (c *Command) sameRule(o *Command) bool {
	return c.Cluster == o.Cluster && slices.Equal(c.Queues, o.Queues) && c.Interval == o.Interval && c.Move == o.Move && c.UseQ == o.UseQ
}

func parseOne(line []string) (*Command, error) {
	c := &Command{Interval: standardInterval}
	values := map[byte]string{}
	for i := 0; i < len(line); i++ {
		word := line[i]
		switch {
		case len(word) < 2 || word[0] != '-':
			return nil, fmt.Errorf("%s belongs to no option; write each option and each value as a separate word", word)
		case len(word) > 2 && strings.IndexByte(withValue+withoutValue, word[1]) >= 0 && word[1] != '-':
			return nil, fmt.Errorf("an option and its value must be separate words, as in AMQSCLM; write %s %s", word[:2], word[2:])
		case len(word) > 2 || strings.IndexByte(withValue+withoutValue, word[1]) < 0:
			return nil, fmt.Errorf("AMQSCLM has no option %s; it has -m -c -q -f -r -l -i -t -u -d -s -v", word)
		case strings.IndexByte(withoutValue, word[1]) >= 0:
			values[word[1]] = "yes"
			continue
		case i+1 == len(line):
			return nil, fmt.Errorf("the option %s has no value", word)
		}
		if _, twice := values[word[1]]; twice {
			return nil, fmt.Errorf("the option %s is there twice", word)
		}
		i++
		values[word[1]] = line[i]
	}
	return c, c.take(values)
}

// take validates the option values as AMQSCLM does, and stores them in c.
func (c *Command) take(values map[byte]string) error {
	for _, o := range []struct {
		letter byte
		what   string
	}{{'m', "the queue manager"}, {'c', "the cluster"}} {
		if values[o.letter] == "" {
			return fmt.Errorf("-%c is missing; add it to name %s", o.letter, o.what)
		}
	}
	for _, letter := range []byte("mcqr") {
		switch v := values[letter]; {
		case len(v) > nameLength:
			return fmt.Errorf("-%c %s is longer than %d characters", letter, v, nameLength)
		case strings.HasPrefix(v, "+") && strings.HasSuffix(v, "+") && len(v) > 1:
			return fmt.Errorf("-%c %s is a placeholder that MQ fills in when it starts the service; write the real name", letter, v)
		}
	}
	c.QMgrs = []string{values['m']}
	c.Cluster = values['c']
	c.Mask = values['q']
	c.File = values['f']
	switch {
	case c.Mask != "" && c.File != "":
		return errors.New("-q and -f exclude each other, as in AMQSCLM; keep one")
	case c.Mask == "" && c.File == "":
		return errors.New("the queues are missing; name them with -q or -f")
	}
	if text, ok := values['i']; ok {
		seconds, err := strconv.Atoi(text)
		if err != nil || seconds < 1 || seconds > longestInterval {
			return fmt.Errorf("-i %s is not a number of seconds from 1 to %d", text, longestInterval)
		}
		c.Interval, c.hasInterval = time.Duration(seconds)*time.Second, true
	}
	c.UseQ = values['u']
	if _, ok := values['u']; ok && c.UseQ != "LOCAL" && c.UseQ != "QMGR" {
		return fmt.Errorf("-u must be LOCAL or QMGR in capitals, not %s", c.UseQ)
	}
	c.Move = values['t'] != ""
	for _, letter := range []byte("rl") {
		if values[letter] == "" {
			c.missing = append(c.missing, "-"+string(letter))
		}
	}
	return nil
}

// queues fills in the names and masks, from -q or from the lines of the file.
func (c *Command) queues(read func(string) (string, error)) error {
	if c.Mask != "" {
		c.Queues = []string{c.Mask}
		return checkMask(c.Mask, "-q "+c.Mask)
	}
	text, err := read(c.File)
	if err != nil {
		return err
	}
	for i, line := range strings.Split(text, "\n") {
		name := strings.TrimSpace(line)
		if name == "" || slices.Contains(c.Queues, name) {
			continue
		}
		if err := checkMask(name, fmt.Sprintf("%s:%d: %s", c.File, i+1, name)); err != nil {
			return err
		}
		c.Queues = append(c.Queues, name)
		if len(c.Queues) > maxQueues {
			return fmt.Errorf("%s names more than %d queues", c.File, maxQueues)
		}
	}
	if len(c.Queues) == 0 {
		return fmt.Errorf("%s names no queue", c.File)
	}
	return nil
}

func checkMask(mask, place string) error {
	switch at := strings.IndexByte(mask, '*'); {
	case len(mask) > nameLength:
		return fmt.Errorf("%s is longer than %d characters", place, nameLength)
	case at >= 0 && at < len(mask)-1:
		return fmt.Errorf("%s has a * before its end, but AMQSCLM allows * only at the end", place)
	case strings.ContainsFunc(mask, func(r rune) bool {
		return r > 'z' || r < '%' || !strings.ContainsRune("*%._/0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz", r)
	}):
		return fmt.Errorf("%s is not a valid queue name", place)
	}
	return nil
}
