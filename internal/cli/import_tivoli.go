package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/importer/tivoli"
)

func newImportTivoliCommand(env *cmdutil.Env) *cobra.Command {
	var (
		distribution []string
		scripts      string
	)
	cmd := &cobra.Command{
		Use:   "tivoli [--distribution QM,...|all] [--scripts DIR] FILE.xml...",
		Short: "Convert exported Tivoli situations to a rule file",
		Long: "import tivoli converts the output of tacmd bulkExportSit or viewSit, and private situation files.\n" +
			"The exit code is 1 if a situation, or a part such as its action, could not be converted, and 2 if a\n" +
			"file is not an export.",
		Example: "  situationd import tivoli export.xml > rules.yaml\n" +
			"  situationd import tivoli --distribution QM2,QM3 --scripts scripts export.xml",
		Args: cmdutil.AtLeast(1),
		RunE: func(_ *cobra.Command, args []string) error {
			opt := tivoli.Options{}
			for _, name := range distribution {
				name = strings.TrimSpace(name)
				if name != "" {
					opt.Distribution = append(opt.Distribution, name)
				}
			}
			if scripts != "" {
				if info, err := os.Stat(scripts); err != nil || !info.IsDir() {
					return cmdutil.Usagef("import tivoli: %s is not a folder; give --scripts the folder with copies of the scripts", scripts)
				}
				opt.Script = func(name string) (string, bool) {
					text, err := readFile(filepath.Join(scripts, name))
					return string(text), err == nil
				}
			}
			var files []tivoli.File
			for _, name := range args {
				data, err := readFile(name)
				if err != nil {
					return cmdutil.Usagef("import tivoli: %w", err)
				}
				files = append(files, tivoli.File{Name: name, Data: data})
			}
			return importTivoli(env, files, opt)
		},
	}
	cmd.Flags().StringSliceVar(&distribution, "distribution", nil, "`names` of the queue managers on which the situations run, or all (default: as in the exported files)")
	cmd.Flags().StringVar(&scripts, "scripts", "", "directory with copies of the scripts that the situations run; a script becomes a rule's action where possible")
	return cmd
}

func importTivoli(env *cmdutil.Env, files []tivoli.File, opt tivoli.Options) error {
	result, err := tivoli.Import(files, opt)
	var foreign *tivoli.NotAnExportError
	switch {
	case errors.As(err, &foreign):
		return cmdutil.Usagef("import tivoli: %w", err)
	case err != nil:
		return cmdutil.Failedf("import tivoli: %w", err)
	}
	if _, err := env.Stdout.Write(result.Rules); err != nil {
		return cmdutil.Failedf("import tivoli: %w", err)
	}
	for _, note := range result.Notes {
		fmt.Fprintln(env.Stderr, cmdutil.OneLine(note))
	}
	fmt.Fprintln(env.Stderr, result.Totals())
	if result.Refused > 0 || result.Incomplete > 0 {
		return cmdutil.ExitSilently(cmdutil.ExitFailed)
	}
	return nil
}
