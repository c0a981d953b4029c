package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/schema"
)

func newSchemaCommand(env *cmdutil.Env) *cobra.Command {
	kinds := strings.Join(schema.Kinds(), "|")
	return &cobra.Command{
		Use:   "schema " + kinds,
		Short: "Print the JSON Schema of rule, rule-test, configuration or clients files",
		Long: "schema prints a JSON Schema (draft-07), with which editors complete and check keys and values. Most\n" +
			"editors find it through a comment in the YAML file:\n\n" +
			"  # yaml-language-server: $schema=rules.schema.json\n\n" +
			"A schema describes only the form of a file. Use situationd check for formulas, names and other\n" +
			"files.",
		Example:   "  situationd schema rules > rules.schema.json",
		Args:      cmdutil.Exactly(1),
		ValidArgs: schema.Kinds(),
		RunE: func(_ *cobra.Command, args []string) error {
			text, err := schema.Document(args[0])
			if err != nil {
				return cmdutil.Usagef("schema: %w", err)
			}
			if _, err := env.Stdout.Write(text); err != nil {
				return cmdutil.Failedf("schema: %w", err)
			}
			return nil
		},
	}
}
