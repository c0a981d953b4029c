package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

var (
	headingLine    = regexp.MustCompile(`^#+ (.*)`)
	notInAnchor    = regexp.MustCompile(`[^\w -]`)
	fencedText     = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")
	indentedBlock  = regexp.MustCompile(`(?m)(^ {4,}\S.*\n)+`)
	inlineCode     = regexp.MustCompile("`([^`\n]+)`")
	commandMargins = regexp.MustCompile(`(?m)^ +(\w+# )?| {2,}# .*$`) // the indentation, a prompt and a comment
)

// sectionCommand chooses the text for says, follow and block: section PAGE#ANCHOR, as in a link from docs/.
// The section ends at the next heading of any level.
func sectionCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: section 'page#anchor'")
	}
	section, err := readSection(args[0])
	ts.Check(err)
	procedureOf(ts).section = section
}

func readSection(link string) (string, error) {
	page, anchor, _ := strings.Cut(link, "#")
	text, err := os.ReadFile(filepath.Join("../../docs", page))
	if err != nil {
		return "", err
	}
	var section strings.Builder
	isInside := false
	isFenced := false
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "```") {
			isFenced = !isFenced
		}
		if heading := headingLine.FindStringSubmatch(line); heading != nil && !isFenced {
			words := notInAnchor.ReplaceAllString(strings.ToLower(heading[1]), "")
			isInside = strings.ReplaceAll(words, " ", "-") == anchor
		} else if isInside {
			section.WriteString(line)
		}
	}
	if section.Len() == 0 {
		return "", fmt.Errorf("%s has no section %q; quote the argument, because # begins a comment", page, anchor)
	}
	return section.String(), nil
}

// hasWords reports whether a section has these words, wherever its lines break.
func hasWords(section, words string) bool {
	return strings.Contains(strings.Join(strings.Fields(section), " "), words)
}

// saysCommand checks that the section has these words: says TEXT. It ties the script's next step to its sentence.
func saysCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: says text")
	}
	section := procedureOf(ts).section
	if !hasWords(section, args[0]) {
		ts.Fatalf("the section lacks %q:\n%s", args[0], section)
	}
}

// followCommand runs a command of the section on a host: follow [-block] [-CODE] N REGEXP [OLD=NEW...].
// REGEXP must match one command, which is an indented line or inline code. With -block it chooses a whole indented
// block. Each OLD is an example's name that the reader would replace. A shell runs the command on a terminal that
// answers yes, and runmqsc runs MQSC. The exit code must be CODE, by default 0.
func followCommand(ts *testscript.TestScript, neg bool, args []string) {
	wholeBlock := len(args) > 0 && args[0] == "-block"
	if wholeBlock {
		args = args[1:]
	}
	want := 0
	if len(args) > 0 && strings.HasPrefix(args[0], "-") {
		code, err := strconv.Atoi(args[0][1:])
		ts.Check(err)
		want = code
		args = args[1:]
	}
	if neg || len(args) < 2 {
		ts.Fatalf("usage: follow [-block] [-code] n regexp [old=new...]")
	}
	p := procedureOf(ts)
	n := args[0]
	command := chooseCommand(ts, sectionCommands(p.section, wholeBlock), args[1])
	for _, pair := range args[2:] {
		old, replacement, _ := strings.Cut(pair, "=")
		if !strings.Contains(command, old) {
			ts.Fatalf("%q lacks %q", command, old)
		}
		command = strings.ReplaceAll(command, old, replacement)
	}
	command = strings.ReplaceAll(command, "http://alerts:9093", ts.Getenv("ALERTS"))
	command = strings.ReplaceAll(command, "ORDERS", "DCQ1") // the manual's queue, and that of the scripts
	command = hostPath.ReplaceAllString(command, "${1}"+p.root(n)+"/$2")
	if mqscWords.MatchString(command) {
		command = "runmqsc QM" + n + " <<'MQSC'\n" + command + "\nMQSC"
	}
	if got := typeOnHost(ts, n, command); got != want {
		ts.Fatalf("%s: exit status %d, want %d", command, got, want)
	}
}

// sectionCommands returns the indented blocks, or else their lines and the inline code.
func sectionCommands(section string, wholeBlocks bool) []string {
	section = fencedText.ReplaceAllString(section, "")
	var commands []string
	for _, block := range indentedBlock.FindAllString(section, -1) {
		block = strings.TrimSpace(commandMargins.ReplaceAllString(block, ""))
		if wholeBlocks {
			commands = append(commands, block)
		} else {
			commands = append(commands, strings.Split(block, "\n")...)
		}
	}
	if !wholeBlocks {
		for _, code := range inlineCode.FindAllStringSubmatch(section, -1) {
			commands = append(commands, code[1])
		}
	}
	slices.Sort(commands)
	return slices.Compact(commands)
}

func chooseCommand(ts *testscript.TestScript, commands []string, pattern string) string {
	want, err := regexp.Compile("(?m)" + pattern)
	ts.Check(err)
	chosen := slices.DeleteFunc(slices.Clone(commands), func(c string) bool { return !want.MatchString(c) })
	if len(chosen) != 1 {
		ts.Fatalf("%s must match one of these, and matches %d:\n%s", pattern, len(chosen), strings.Join(commands, "\n"))
	}
	return chosen[0]
}

// typeOnHost runs shell lines on a host up to the first failure, and returns the exit code.
func typeOnHost(ts *testscript.TestScript, n, lines string) int {
	ts.Logf("mq%s# %s", n, lines)
	cmd := scriptCommand(ts, []string{"on", n, "bash", "-eo", "pipefail", "-c", lines})
	cmd.Stdin = agreeingTerminal(ts)
	cmd.Stdout = ts.Stdout()
	cmd.Stderr = ts.Stderr()
	cmd.WaitDelay = waitLimit
	ts.Check(cmd.Start())
	hang := time.AfterFunc(*procedureLimit, func() { _ = cmd.Process.Kill() }) // Wait reports the kill
	defer hang.Stop()
	var exit *exec.ExitError
	if err := cmd.Wait(); !errors.As(err, &exit) {
		ts.Check(err)
	}
	return cmd.ProcessState.ExitCode()
}

// blockCommand writes the section's one fenced block that matches to a file: block REGEXP FILE.
// If REGEXP has a group, only that part is written.
func blockCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: block regexp file")
	}
	var blocks []string
	for _, block := range fencedText.FindAllStringSubmatch(procedureOf(ts).section, -1) {
		blocks = append(blocks, block[2])
	}
	text := chooseCommand(ts, blocks, args[0])
	if found := regexp.MustCompile("(?m)" + args[0]).FindStringSubmatch(text); len(found) > 1 {
		text = found[1]
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(text), 0o600))
}

// editCommand adds the text of the file PART to the end of FILE, or deletes it there: edit FILE append|remove PART.
// The rest of FILE stays, as in an editor. The command replace changes single words.
func editCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: edit file append|remove part")
	}
	part := ts.ReadFile(args[2])
	switch args[1] {
	case "append":
		rewrite(ts, args[0], ts.ReadFile(args[0])+part)
	case "remove":
		replace(ts, false, []string{part, "", args[0]})
	default:
		ts.Fatalf("usage: edit file append|remove part")
	}
}
