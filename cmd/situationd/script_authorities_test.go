package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// authoritiesVariable is the environment variable that names a file of authority records. If it is set, every
// queue manager of a script gets these records, and every daemon runs as their user.
const authoritiesVariable = "SITUATIOND_TEST_AUTHORITIES"

// exampleGrant is one command of examples/ibm-mq-authorities.mqsc.
type exampleGrant struct {
	command string
	ways    []string // the ways to connect that need it, from the bracketed comment above it
}

var waysComment = regexp.MustCompile(`^\* \[([a-z ]+)\]`)

func exampleGrants() ([]exampleGrant, error) {
	text, err := os.ReadFile("../../examples/ibm-mq-authorities.mqsc")
	var grants []exampleGrant
	var ways []string
	for line := range strings.SplitSeq(string(text), "\n") {
		if m := waysComment.FindStringSubmatch(line); m != nil {
			ways = strings.Fields(m[1])
		}
		command := strings.TrimPrefix(line, "* ")
		if strings.HasPrefix(command, "SET ") || strings.HasPrefix(command, "DEFINE ") {
			grants = append(grants, exampleGrant{command, ways})
		}
	}
	return grants, err
}

// enforceAuthorities applies the example's authorities to a script. It widens the profiles for APP.** and for
// remote queue managers, so that they match the script's names.
func enforceAuthorities(e *testscript.Env) error {
	grants, err := exampleGrants()
	if err != nil {
		return err
	}
	lines := []string{
		"SET AUTHREC PROFILE('SYSTEM.**') OBJTYPE(QUEUE) GROUP('sitd') AUTHADD(DSP)",
		"SET AUTHREC PROFILE('SITD.**') OBJTYPE(QUEUE) GROUP('sitd') AUTHADD(DSP)",
	}
	names := strings.NewReplacer("'APP.**'", "'**'", "'QM1'", "'**'", "'QM3'", "'**'")
	for _, g := range grants {
		if !slices.Contains(g.ways, "accept") || slices.Contains([]string{"script-ibm_accept", "script-ibm_accept_contrary", "script-ibm_advice", "script-ibm_zos"}, filepath.Base(e.WorkDir)) {
			lines = append(lines, names.Replace(g.command))
		}
	}
	path := filepath.Join(e.WorkDir, ".authorities.mqsc")
	e.Setenv(authoritiesVariable, path)
	return os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600)
}

// applyAuthorities runs before main in each program that a script starts. The script's own runmqsc and q are not
// checked; those that a daemon starts inherit its principal.
func applyAuthorities() {
	path := os.Getenv(authoritiesVariable)
	if path == "" || len(os.Args) < 2 || filepath.Base(os.Args[0]) != "situationd" {
		return
	}
	switch os.Args[1] {
	case "strmqm":
		if slices.Contains(os.Args, "--create") {
			os.Args = append(os.Args, "--mqsc", path)
		}
	case "run", "doctor", "accept", "revert", "redistribute", "lowered", "hold", "release":
	default:
		return
	}
	_ = os.Setenv("SITUATIOND_PRINCIPAL", "sitd") // fails for invalid names only
}
