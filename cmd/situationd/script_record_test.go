package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// setRecordVariables gives a script named released_VERSION* the folder of that record as RECORD, and the variables of
// testdata/released/VERSION.env. A link with the name of another version therefore runs the script on that record.
func setRecordVariables(e *testscript.Env) error {
	name, isReleased := strings.CutPrefix(filepath.Base(e.WorkDir), "script-released_")
	if !isReleased {
		return nil
	}
	version, _, _ := strings.Cut(name, "_")
	text, err := os.ReadFile(filepath.Join("testdata", "released", version+".env"))
	if errors.Is(err, fs.ErrNotExist) { // the scripts of older records have their values in place
		return nil
	}
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && line[0] != '#' {
			e.Setenv(key, value)
		}
	}
	record, err := filepath.Abs(filepath.Join("../../testdata/compat", version))
	e.Setenv("RECORD", record)
	return err
}
