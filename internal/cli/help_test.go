package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/cli/mqadmin"
	"github.com/situationd/situationd/internal/cli/q"
	"github.com/situationd/situationd/internal/ops/importer/amqsclm"
)

func rootWithHelp() *cobra.Command {
	root := NewRoot(&cmdutil.Env{})
	root.InitDefaultHelpCmd()
	return root
}

func TestHelp_EveryCommandHasADescriptionAndValidExamples(t *testing.T) {
	t.Parallel()
	for _, cmd := range allCommands(rootWithHelp()) {
		path := cmd.CommandPath()
		if cmd.Short == "" || cmd.Long == "" {
			t.Errorf("%s lacks a summary or a description", path)
		}
		if !strings.Contains(cmd.Example, path) {
			t.Errorf("%s has no example of its own", path)
		}
		for line := range strings.Lines(cmd.Example) {
			if !strings.HasPrefix(line, "  ") {
				t.Errorf("%s: the example %q is not indented", path, line)
			}
			if err := parseExample(line); err != nil {
				t.Errorf("%s: the example %q: %v", path, line, err)
			}
		}
	}
}

var shellWord = regexp.MustCompile(`'[^']*'|"[^"]*"|[|<>()#;]|[^\s|<>()#;]+`)

// parseExample checks the command, flags and arguments of the call of situationd in a line of shell, if it has one.
func parseExample(line string) error {
	words := shellWord.FindAllString(line, -1)
	start := slices.Index(words, "situationd")
	if start < 0 || words[0] == "#" {
		return nil
	}
	var args []string
	for _, word := range words[start+1:] {
		if strings.Contains("|<>()#;", word) || word == "&&" {
			break
		}
		args = append(args, strings.Trim(word, `'"`))
	}
	args, remarks := mqadmin.Translate(args)
	if len(remarks) > 0 {
		return fmt.Errorf("%s", remarks[0])
	}
	cmd, args, err := rootWithHelp().Find(args)
	if err != nil {
		return err
	}
	switch cmd.Name() { // these two parse their own options
	case "q":
		_, err = q.Parse(args)
		return err
	case "amqsclm":
		_, err = amqsclm.Parse(args, readMQText)
		return err
	}
	if err := cmd.ParseFlags(args); err != nil {
		return err
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}

func TestHelp_FlagsHaveNoNotationOfGo(t *testing.T) {
	t.Parallel()
	notation := regexp.MustCompile(`\[=true\|false\]|stringArray`)
	for _, cmd := range allCommands(rootWithHelp()) {
		cmd.InitDefaultHelpFlag()
		if found := notation.FindString(cmd.UsageString()); found != "" {
			t.Errorf("the help of %s has %s", cmd.CommandPath(), found)
		}
	}
}

func TestHelp_UsageNamesOnlyFlagsThatExist(t *testing.T) {
	t.Parallel()
	for _, cmd := range allCommands(rootWithHelp()) {
		for _, m := range regexp.MustCompile(`--([a-z-]+)`).FindAllStringSubmatch(cmd.Use, -1) {
			if cmd.Flags().Lookup(m[1]) == nil {
				t.Errorf("the usage of %s names %s, which it does not have", cmd.CommandPath(), m[0])
			}
		}
	}
}

// The code has terms of its own. Help uses those that an MQ administrator knows.
func TestHelp_UsesNoInternalTerms(t *testing.T) {
	t.Parallel()
	internal := regexp.MustCompile(`(?i)\b(witness(es)?|(edge|intent|claim|guard|item|verb|daemon file|folder|ledger|lever|pulse|reserve|leftover|steer)s?|dwell|marooned|stand-in)\b`)
	for _, cmd := range allCommands(rootWithHelp()) {
		if term := internal.FindString(cmd.Short + "\n" + cmd.Long + "\n" + cmd.UsageString()); term != "" {
			t.Errorf("the help of %s has the internal term %q", cmd.CommandPath(), term)
		}
	}
}
