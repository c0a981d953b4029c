package cli

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/situations/sample"
)

func newAttributesCommand(env *cmdutil.Env) *cobra.Command {
	var format string
	cmd := &cobra.Command{
		Use:   "attributes [queue|channel|qmgr|listener|process|probe|host] [-o table|json|jsonl]",
		Short: "List the attributes and functions that formulas can use",
		Long: "attributes lists the attributes and functions that formulas can use. The last columns show which types of\n" +
			"connection provide each one; the key connect in the configuration file sets that type. If the daemon's\n" +
			"connection does not provide an attribute, its value is unknown.",
		Example: "  situationd attributes queue\n" +
			"  situationd attributes -o json",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFormat("attributes", format); err != nil {
				return err
			}
			groups := sample.AllGroups()
			if len(args) == 1 && slices.Contains(groups, sample.Group(args[0])) {
				groups = []sample.Group{sample.Group(args[0])}
			} else if len(args) > 0 {
				return cmdutil.Usagef("attributes: the argument is queue, channel, qmgr, listener, process, probe or host; usage: %s", cmd.UseLine())
			}
			var table []sample.Attribute
			for _, g := range groups {
				table = slices.Concat(table, sample.AttributeTable(g), sample.FunctionTable(g))
			}
			return printAttributes(env, format, table)
		},
	}
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

func printAttributes(env *cmdutil.Env, format string, table []sample.Attribute) error {
	for i := range table {
		if table[i].Values == nil {
			table[i].Values = []string{}
		}
	}
	switch format {
	case "json":
		return writeJSON(env.Stdout, table)
	case "jsonl":
		for _, a := range table {
			if err := writeJSONLine(env.Stdout, a); err != nil {
				return err
			}
		}
		return nil
	}
	width, _ := cmdutil.TerminalSize(env.Stdout)
	return writeAttributes(env.Stdout, table, width)
}

// writeAttributes prints a table for each group, fitted to a terminal of that width.
func writeAttributes(w io.Writer, table []sample.Attribute, width int) error {
	var out bytes.Buffer
	for len(table) > 0 {
		group := table[0].Group
		columns := []cmdutil.Column{{Head: "NAME"}, {Head: "TYPE", Spare: true}, {Head: "UNIT OR VALUES", Wrap: true}, {Head: "FROM", Spare: true},
			{Head: "MEANING OF A " + strings.ToUpper(string(group)) + "'S", Wrap: true}}
		for _, candidate := range sample.Ways() {
			columns = append(columns, cmdutil.Column{Head: strings.ToUpper(candidate), Spare: true})
		}
		t := cmdutil.NewTable(columns...)
		for len(table) > 0 && table[0].Group == group {
			a := &table[0]
			unit, doc := a.Unit, a.Doc
			if len(a.Values) > 0 {
				unit = strings.Join(a.Values, "|")
			}
			if a.Monitoring {
				doc += " (needs " + monitor(group) + ")"
			}
			row := []string{a.Name, a.Type, orDash(unit), a.Command, doc}
			for _, candidate := range sample.Ways() {
				row = append(row, map[bool]string{true: "yes", false: "-"}[slices.Contains(a.Connect, candidate)])
			}
			t.Add(row...)
			table = table[1:]
		}
		_ = t.Write(&out, width) // writing to a buffer cannot fail
		if len(table) > 0 {
			out.WriteByte('\n')
		}
	}
	_, err := out.WriteTo(w)
	return err
}

// monitor returns the attribute that turns on monitoring for a group.
func monitor(g sample.Group) string {
	if g == sample.GroupChannel {
		return "MONCHL"
	}
	return "MONQ"
}
