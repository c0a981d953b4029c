package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

func newManCommand(env *cmdutil.Env) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "man [COMMAND] | man --to DIR",
		Short: "Print the manual page of situationd or of one command",
		Long: "man prints a manual page in troff format, with the same text as --help. --to writes all pages into\n" +
			"an existing directory.",
		Example: "  situationd man hold | man -l -\n" +
			"  situationd man --to .",
		RunE: func(cmd *cobra.Command, args []string) error {
			page := cmd.Root()
			if len(args) > 1 || (len(args) == 1 && dir != "") {
				return cmdutil.Usagef("man takes one command, or --to DIR; usage: %s", cmd.UseLine())
			}
			if dir != "" {
				return writeManPages(dir, page, readBuildInfo(env).Version)
			}
			if len(args) == 1 {
				page = findVerb(cmd.Root(), args[0])
				if page == nil {
					return unknownVerb(cmd.Root(), args[0])
				}
			}
			return writeManPage(env.Stdout, page, readBuildInfo(env).Version)
		},
	}
	cmd.Flags().StringVar(&dir, "to", "", "write all pages into this directory, for packages")
	return cmd
}

// writeManPages writes situationd.8 and one page per command into an existing folder.
func writeManPages(dir string, root *cobra.Command, version string) error {
	for _, cmd := range append([]*cobra.Command{root}, root.Commands()...) {
		if cmd.Hidden || cmd.Name() == "help" {
			continue
		}
		var page bytes.Buffer
		if err := writeManPage(&page, cmd, version); err != nil {
			return err
		}
		name, section := manTitle(cmd)
		if err := os.WriteFile(filepath.Join(dir, name+"."+section), page.Bytes(), 0o644); err != nil { //nolint:gosec // for everybody to read
			return cmdutil.Failedf("man: %w", err)
		}
	}
	return nil
}

// manTitle returns the name and the section of a command's page.
func manTitle(cmd *cobra.Command) (name, section string) {
	if !cmd.HasParent() {
		return cmd.Name(), "8"
	}
	return strings.ReplaceAll(cmd.CommandPath(), " ", "-"), "1"
}

func findVerb(root *cobra.Command, name string) *cobra.Command {
	for _, verb := range root.Commands() {
		if verb.Name() == name && !verb.Hidden {
			return verb
		}
	}
	return nil
}

// writeManPage prints the command's help as troff with the man macros.
func writeManPage(w io.Writer, cmd *cobra.Command, version string) error {
	var b strings.Builder
	title, section := manTitle(cmd)
	fmt.Fprintf(&b, ".TH %s %s \"\" \"situationd %s\"\n", strings.ToUpper(title), section, version)
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n", troff(title), troff(cmd.Short))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n.B %s\n", troff(cmd.UseLine()))
	text := cmd.Long
	if text == "" {
		text = cmd.Short
	}
	fmt.Fprintf(&b, ".SH DESCRIPTION\n.nf\n%s\n.fi\n", troff(text))
	if cmd.HasAvailableSubCommands() {
		b.WriteString(".SH COMMANDS\n")
		for _, verb := range cmd.Commands() {
			if verb.IsAvailableCommand() {
				fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", troff(verb.Name()), troff(verb.Short))
			}
		}
	}
	if cmd.HasAvailableLocalFlags() {
		b.WriteString(".SH OPTIONS\n")
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { writeManFlag(&b, f) })
	}
	if cmd.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s\n.fi\n", troff(cmd.Example))
	}
	b.WriteString(".SH EXIT STATUS\n0 success, 1 errors found or run failed, 2 usage or unreadable input, " +
		"4 queue manager or daemon unreachable, 5 refused.\n")
	_, err := io.WriteString(w, b.String())
	return err
}

func writeManFlag(b *strings.Builder, f *pflag.Flag) {
	if f.Hidden {
		return
	}
	name := "--" + f.Name
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	fmt.Fprintf(b, ".TP\n.B %s\n%s\n", troff(name), troff(f.Usage))
}

// troff escapes the characters that troff would interpret.
func troff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(text)
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, ".") || strings.HasPrefix(line, "'") {
			lines[i] = `\&` + line
		}
	}
	return strings.Join(lines, "\n")
}
