package incident

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/situationd/situationd/internal/util/wording"
)

// Screen lays incidents out as plain text.
type Screen struct {
	// Now has the reader's time zone.
	Now time.Time
	// Width is 0 if lines are not folded.
	Width int
	// IsShort cuts long lists within an incident. It leaves out no incident, no fault and no line of a late incident.
	IsShort bool

	maxObstacles int // see Shorten
}

// detail limits the lines of one incident.
type detail struct{ parts, lines, steps, commands int }

const unlimited = math.MaxInt

var (
	everything = detail{unlimited, unlimited, unlimited, unlimited}
	short      = detail{unlimited, 8, 6, 3}
	shortLate  = detail{unlimited, unlimited, 6, 3}
)

// Lines returns a block for each incident, and then the standing conditions.
func (sc Screen) Lines(incidents []Incident, standing []Line) (out []string) {
	sc.maxObstacles = unlimited
	for i := range incidents {
		out = append(out, sc.block(&incidents[i], sc.detailOf(&incidents[i]))...)
	}
	d := everything
	if sc.IsShort {
		d = detail{lines: maxStanding, commands: 1}
	}
	return append(out, sc.list("", "", standing, d)...)
}

// maxStanding limits the standing conditions of a short screen.
const maxStanding = 20

func (sc Screen) detailOf(in *Incident) detail {
	switch {
	case !sc.IsShort:
		return everything
	case in.Late:
		return shortLate
	}
	return short
}

func (sc Screen) title(in *Incident) []string { return sc.block(in, detail{}) }

// longest returns the first form of an incident that fits, or else its title. It drops an obstacle only if even the
// shortest form has no room for it.
func (sc Screen) longest(in *Incident, forms []detail, fits func(block []string) bool) []string {
	for _, limit := range []int{unlimited, 0} {
		sc.maxObstacles = limit
		for _, d := range forms {
			if block := sc.block(in, d); fits(block) {
				return block
			}
		}
	}
	return sc.title(in)
}

func (sc Screen) block(in *Incident, d detail) []string {
	since := ""
	if !in.Since.IsZero() {
		since = "(since " + Clock(in.Since, sc.Now) + ")"
	}
	out := sc.fold(wording.Plain(strings.ToUpper(in.Level.Word()), maxName)+"  ", "  ", in.Title+" "+since, []string{since})
	if d.parts == 0 {
		return out
	}
	for _, p := range in.Parts[:min(len(in.Parts), d.parts)] {
		indent := "  "
		if p.Heading != "" {
			out = append(out, sc.fold(indent, indent, p.Heading+":", nil)...)
			indent += "  "
		}
		out = append(out, sc.list(indent, "", p.Now, d)...)
		steps := d
		steps.lines = d.steps
		out = append(out, sc.list(indent, "Next: ", p.Next, steps)...)
	}
	if len(in.Parts) > d.parts {
		out = append(out, "  "+more(len(in.Parts)-d.parts))
	}
	return append(out, "")
}

// list lays out lines. The first one gets a label.
func (sc Screen) list(indent, label string, lines []Line, d detail) (out []string) {
	hanging := cmp.Or(indent, "  ")
	shown := Shorten(lines, d.lines, sc.maxObstacles)
	for _, line := range shown {
		texts := []string{line.Text}
		if d == everything {
			texts = append(texts, line.Alike...)
		} else if len(line.Alike) > 0 {
			texts[0] += " (" + wording.Number(len(line.Alike)) + " more)"
		}
		for _, text := range texts {
			out = append(out, sc.fold(indent+label, hanging, text, line.Commands)...)
			label = ""
		}
		commands := line.Below()
		for _, command := range commands[:min(len(commands), d.commands)] {
			out = append(out, sc.command(indent+"  ", command)...)
		}
		if len(commands) > d.commands {
			out = append(out, indent+"  "+more(len(commands)-d.commands))
		}
	}
	if len(lines) > len(shown) {
		out = append(out, indent+more(len(lines)-len(shown)))
	}
	return out
}

// Shorten returns the first n lines of a paragraph. Obstacles take the place of other lines, and all of them stay
// unless they exceed both n and maxObstacles.
func Shorten(lines []Line, n, maxObstacles int) (kept []Line) {
	obstacles := 0
	for i := range lines {
		if lines[i].Obstacle {
			obstacles++
		}
	}
	obstacles = min(obstacles, max(n, maxObstacles))
	others := n - obstacles
	for _, line := range lines {
		room := &others
		if line.Obstacle {
			room = &obstacles
		}
		if *room > 0 {
			*room--
			kept = append(kept, line)
		}
	}
	return kept
}

// Below returns the commands that follow the text of a line.
func (l Line) Below() []string {
	return slices.DeleteFunc(slices.Clone(l.Commands), func(command string) bool { return strings.Contains(l.Text, command) })
}

func more(n int) string { return "(" + wording.Number(n) + " more: status --all)" }

// quotedWord matches a word of a shell in single quotes, in which a backslash would not continue the line.
var quotedWord = regexp.MustCompile(`('[^']*'|\\')+`)

// command folds a command so that a shell still reads it as one. One without --qmgr, such as MQSC, stays whole.
func (sc Screen) command(indent, command string) []string {
	const continued = ` \`
	sc.Width = max(sc.Width-len(continued), 0)
	ending := command[max(strings.LastIndex(command, "--qmgr"), 0):]
	lines := sc.fold(indent, indent+"  ", command, append([]string{ending}, quotedWord.FindAllString(command, -1)...))
	for i := range len(lines) - 1 {
		lines[i] += continued
	}
	return lines
}

// maxLine limits a text that a daemon has sent, in characters.
const maxLine = 5000

// fold breaks a text between words, but never inside one of the phrases, such as commands.
func (sc Screen) fold(first, hanging, text string, phrases []string) (out []string) {
	const glue = "\x00"
	text = wording.Plain(text, maxLine)
	for _, phrase := range phrases {
		text = strings.ReplaceAll(text, phrase, strings.ReplaceAll(phrase, " ", glue))
	}
	text = localized(text, sc.Now) // after the phrases, which must stay as they are
	line := first
	for i, word := range strings.Fields(text) {
		word = strings.ReplaceAll(word, glue, " ")
		switch {
		case i == 0:
			line += word
		case sc.Width > 0 && utf8.RuneCountInString(line+word) >= sc.Width:
			out = append(out, line)
			line = hanging + word
		default:
			line += " " + word
		}
	}
	return append(out, line)
}
