package rulecheck

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

// maxRuleFile limits the size of a rule file, in bytes.
const maxRuleFile = 4 << 20

// LoadAlone reads and checks rule files without a configuration file. If they are invalid, it returns nil rules and
// the problems. It returns an error only if a file cannot be read. allow lists the permitted MQSC verbs, in
// upper case.
func LoadAlone(files, allow []string) (*rule.Set, []yamlfile.Problem, error) {
	list, err := ReadFiles(files)
	if err != nil {
		return nil, nil, err
	}
	rules, problems := compileRules(list, allow, false)
	if len(refusals(problems)) > 0 {
		return nil, problems, nil
	}
	return rules, problems, nil
}

// ReadFiles reads the content of rule files.
func ReadFiles(files []string) ([]yamlfile.File, error) {
	var list []yamlfile.File
	for _, name := range files {
		text, err := ReadFile(name)
		if err == nil && filepath.Base(name) == StoredFile {
			var stored []setup.Rule
			stored, err = checkStored(name, text)
			text = setup.Render(stored) // so that no other key can take effect
		}
		if err != nil {
			return nil, err
		}
		whole, err := filepath.Abs(name)
		if err != nil {
			return nil, err
		}
		list = append(list, yamlfile.File{Name: DisplayName(name), Data: text, Dir: filepath.Dir(whole)})
	}
	return list, nil
}

// compileRules checks the content of rule files for the embedded engine or, with ibm, for IBM MQ. It also returns rules
// whose commands have errors, so that the caller can find their other problems.
func compileRules(list []yamlfile.File, allow []string, ibm bool) (*rule.Set, []yamlfile.Problem) {
	rules, problems := rulefile.Load(list...)
	if rules == nil {
		return nil, problems
	}
	assumePrepared(rules)
	return rules, append(problems, checkCommands(rules, &allow, ibm)...)
}

// DisplayName returns a file's name relative to the working folder, if the file lies below it.
func DisplayName(name string) string {
	here, err := os.Getwd()
	if err != nil || here == "/" { // systemd starts daemons in /, where the relative name etc/rules.yaml would look like a mistake
		return name
	}
	if rel, err := filepath.Rel(here, name); err == nil && !strings.HasPrefix(rel, "..") {
		return rel
	}
	return name
}

// ReadFile reads a rule file, which must be a regular file of bounded size.
func ReadFile(name string) ([]byte, error) { return readUpTo(name, maxRuleFile) }

func readUpTo(name string, limit int64) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a file", name)
	}
	if info.Size() > limit {
		return nil, fmt.Errorf("%s is larger than %d bytes", name, limit)
	}
	return os.ReadFile(name)
}

// FirstError returns the first error among problems, on one line. A misspelt key also makes the right key missing,
// so an unknown key that follows is the better report.
func FirstError(problems []yamlfile.Problem) string {
	errs := slices.DeleteFunc(slices.Clone(problems), func(p yamlfile.Problem) bool { return p.Severity != yamlfile.SeverityError })
	isMisspelt := len(errs) > 1 && errs[0].Code == "missing" && errs[1].Code == "unknown-key"
	switch {
	case isMisspelt:
		return errs[1].String()
	case len(errs) > 0:
		return errs[0].String()
	}
	return "no rules"
}
