package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// showsInit runs a page's first init --clients, which connects to nothing. The page must show what follows the plan.
func showsInit(t *testing.T, page, clients string) {
	t.Helper()
	m := newManual(t)
	command := regexp.MustCompile(`(?m)^    situationd init --clients .*`).FindString(readText(t, page))
	m.run(fmt.Sprintf(`cat >clients.yaml <<'END'
%sEND
for store in $(grep -o '[^ ]*\.kdb' clients.yaml); do
	mkdir -p $(dirname $store)
	echo key | tee $store >${store%%kdb}sth
done
%s --yes >printed`, clients, command))
	printed := strings.ReplaceAll(readText(t, filepath.Join(m.root, "printed")), m.root+"/", "")
	plan := regexp.MustCompile(`(?s:.*)It took these steps:\n(  .*\n)+\n*`)
	manualtest.Shows(t, page, "init", plan.ReplaceAllString(printed, ""))
}

func TestManual_Clients(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const page = "../../docs/clients.md"
	showsInit(t, page, fenced(t, page, "yaml")[0])
}

func TestManual_Kubernetes(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	showsInit(t, "../../docs/kubernetes.md", readText(t, "../../examples/kubernetes/clients.yaml"))
}
