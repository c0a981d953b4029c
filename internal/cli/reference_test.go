package cli

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

const (
	referencePage = "../../docs/reference/commands.md"
	// referenceMark ends the written part of the page.
	referenceMark = "<!-- The rest of this page comes from the commands' help. Change it there, and run make manual. -->\n"
)

// sharedFlags stand once on the page, with the text that they have in the help of status.
var sharedFlags = []string{"qmgr", "config", "url", "site", "members", "only", "scheme", "timeout", "http-config", "data"}

func TestCommandReference_MatchesTheHelp(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}
	written, _, _ := strings.Cut(string(page), referenceMark)
	want := written + referenceMark + renderReference(rootWithHelp())
	if os.Getenv("UPDATE_MANUAL") != "" {
		if err := os.WriteFile(referencePage, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	} else if string(page) != want {
		t.Error("docs/reference/commands.md differs from the help; run make manual")
	}
	for _, code := range []int{cmdutil.ExitOK, cmdutil.ExitFailed, cmdutil.ExitUsage, cmdutil.ExitUnreachable, cmdutil.ExitRefused} {
		if !strings.Contains(written, fmt.Sprintf("\n| %d |", code)) {
			t.Errorf("the page lacks the exit code %d", code)
		}
	}
}

func renderReference(root *cobra.Command) string {
	var index, sections strings.Builder
	shared := findVerb(root, "status").Flags()
	index.WriteString("\n## Shared flags\n\nEach command lists which of these flags it takes.\n\n" + flagTableHead)
	for _, name := range sharedFlags {
		index.WriteString(flagRow(shared.Lookup(name)))
	}
	index.WriteString("\n## All commands\n")
	for _, group := range root.Groups() {
		fmt.Fprintf(&index, "\n| %s | |\n|---|---|\n", strings.TrimSuffix(group.Title, ":"))
		for _, top := range root.Commands() {
			if top.GroupID != group.ID {
				continue
			}
			for _, cmd := range allCommands(top) {
				name := cmdutil.VerbOf(cmd)
				fmt.Fprintf(&index, "| [%s](#%s) | %s |\n", name, strings.ReplaceAll(name, " ", "-"), markdown(cmd.Short))
				sections.WriteString(renderCommand(cmd, shared))
			}
		}
	}
	return index.String() + sections.String()
}

func renderCommand(cmd *cobra.Command, shared *pflag.FlagSet) string {
	text := "\n### " + cmdutil.VerbOf(cmd) + "\n\n" + fence(strings.TrimSuffix(cmd.UseLine(), " [flags]"))
	for paragraph := range strings.SplitSeq(strings.TrimRight(cmd.Long, "\n"), "\n\n") {
		if isLaidOut := strings.Contains(paragraph, "\n  ") && !strings.HasPrefix(paragraph, "  - "); isLaidOut || cmd.Name() == "q" {
			text += "\n" + fence(paragraph)
		} else {
			text += "\n" + markdown(paragraph) + "\n"
		}
	}
	text += "\nExamples:\n\n" + fence(strings.ReplaceAll(strings.TrimPrefix(cmd.Example, "  "), "\n  ", "\n"))
	var rows, names []string
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		switch {
		case f.Hidden:
		case slices.Contains(sharedFlags, f.Name) && strings.HasPrefix(describeFlag(shared.Lookup(f.Name)), describeFlag(f)):
			names = append(names, "`--"+f.Name+"`")
		default:
			rows = append(rows, flagRow(f))
		}
	})
	if len(rows) > 0 {
		text += "\n" + flagTableHead + strings.Join(rows, "")
	}
	if len(names) > 0 {
		text += "\n[Shared flags](#shared-flags): " + strings.Join(names, ", ") + ".\n"
	}
	return text
}

const flagTableHead = "| flag | meaning |\n|---|---|\n"

func flagRow(f *pflag.Flag) string {
	name := "--" + f.Name
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	if value, _ := pflag.UnquoteUsage(f); value != "" && f.NoOptDefVal == "" {
		name += " " + value
	}
	return fmt.Sprintf("| `%s` | %s |\n", name, strings.ReplaceAll(markdown(describeFlag(f)), "|", `\|`))
}

func describeFlag(f *pflag.Flag) string {
	_, usage := pflag.UnquoteUsage(f)
	if slices.Contains([]string{"false", "0", "0s", "[]"}, cmp.Or(f.DefValue, "0")) {
		return usage
	}
	return usage + " (default " + f.DefValue + ")"
}

func fence(text string) string { return "```text\n" + text + "\n```\n" }

// markup matches code in backquotes, which stays as it is, and the words that Markdown would change.
var markup = regexp.MustCompile("`[^`]*`|(\\binit )?--[a-z][a-z-]*(=false)?|[\\w.']*(\\*|__)[\\w.*']*\\w?")

// markdown marks the flags and patterns in a help text as code.
func markdown(text string) string {
	return markup.ReplaceAllStringFunc(text, func(word string) string { return "`" + strings.Trim(word, "`") + "`" })
}
