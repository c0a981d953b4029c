package main

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// layers are the folders of internal/, from the top. A folder imports only those after it. Three parts of alerting have
// lower places of their own, because the API's types and package actions use them.
var layers = []string{
	"e2e", "cli", "daemon", "console", "httpapi", "ops", "peers", "alerting", "sampler", "apitype", "mover", "backend", "protection",
	"alerting/incident", "alerting/notify", "alerting/catalog", "config", "util",
}

// publicLayer is the highest layer that a package outside internal/ may import.
const publicLayer = "alerting/notify"

// packageSet is a list of packages, separated by blanks. As for go, a name with "/..." includes the packages below it.
type packageSet string

func (s packageSet) has(pkg string) bool {
	for pattern := range strings.FieldsSeq(string(s)) {
		root, isTree := strings.CutSuffix(pattern, "/...")
		if pkg == root || isTree && strings.HasPrefix(pkg, root+"/") {
			return true
		}
	}
	return false
}

const watchdog packageSet = "situations/... actions/... redistribute"

// borders are the dependencies that must not exist, even through other packages.
var borders = []struct {
	from, to packageSet
	reason   string
}{
	{watchdog, "mqengine/... ibmmq/...", "the same rules run on every kind of queue manager"},
	{"situations/... redistribute", "actions/...", "a verdict or a plan does not depend on its execution"},
	{"mqengine/...", watchdog + " ibmmq/...", "the engine works without the watchdog"},
	{"ibmmq/... cmd/situationd-mqi", watchdog + " mqengine/internal/qmgr mqengine/store", "a client of IBM MQ needs only the engine's types and protocols"},
	{"mqengine/local examples/client", "mqengine/internal/qmgr mqengine/store", "a program that only dials needs no queue manager"},
	{"internal/sampler", "internal/mover", "sampling moves no message"},
	{"situations/sample", "situations/formula", "the data of a sample needs no compiler"},
	{"internal/sampler internal/apitype", "internal/config/webconfig", "sampling and plain data need no HTTP server"},
	{"internal/util/...", watchdog + " mqengine/... ibmmq/...", "every package may use these helpers"},
}

// isForTests reports whether a package must stay out of the shipped programs.
func isForTests(pkg string) bool {
	return strings.HasSuffix(pkg, "test") || strings.HasPrefix(pkg, "internal/e2e/")
}

// importGraph returns the packages of this module that each package imports. Test files may import anything.
func importGraph(t *testing.T) map[string][]string {
	t.Helper()
	graph := map[string][]string{}
	for _, file := range sourceFiles(t) {
		imports := graph[file.pkg]
		for _, imp := range file.imports {
			pkg, isOurs := strings.CutPrefix(imp, modulePath+"/")
			if isOurs && !file.test && !slices.Contains(imports, pkg) {
				imports = append(imports, pkg)
			}
		}
		graph[file.pkg] = imports
	}
	return graph
}

// layerOf returns a package's index in layers, or -1.
func layerOf(pkg string) int {
	switch folders := strings.Split(pkg, "/"); folders[0] {
	case "cmd":
		return 0
	case "internal":
		if i := slices.Index(layers, strings.TrimPrefix(pkg, "internal/")); i >= 0 {
			return i
		}
		return slices.Index(layers, folders[1])
	}
	return slices.Index(layers, publicLayer)
}

func TestArch_ImportsPointDownwards(t *testing.T) {
	t.Parallel()
	for pkg, imports := range importGraph(t) {
		if layerOf(pkg) < 0 {
			t.Errorf("%s is in no layer: add its folder to layers", pkg)
		}
		for _, imp := range imports {
			if strings.HasPrefix(imp, "internal/") && layerOf(imp) < layerOf(pkg) {
				t.Errorf("%s imports %s, which is in a higher layer: move the shared code down, or declare an interface", pkg, imp)
			}
			if isForTests(imp) && !isForTests(pkg) {
				t.Errorf("%s imports %s, which is for tests only", pkg, imp)
			}
		}
	}
}

// Without the words of package rating, a surface cannot judge the protection of a queue by itself.
func TestArch_SurfacesOnlyPrintTheRecords(t *testing.T) {
	t.Parallel()
	const surfaces packageSet = "internal/console/... internal/cli/... internal/ops/protect"
	for pkg, imports := range importGraph(t) {
		if surfaces.has(pkg) && slices.Contains(imports, "internal/protection/rating") {
			t.Errorf("%s imports internal/protection/rating: decide in triage.JudgeSite, and print apitype.QueueRecord", pkg)
		}
	}
}

func TestArch_PageStatesTheLayers(t *testing.T) {
	t.Parallel()
	const page = "docs/contributing/architecture.md"
	text := strings.Join(strings.Fields(documents(t)[page]), " ")
	if order := strings.Join(layers, ", "); !strings.Contains(text, order) {
		t.Errorf("%s must state this order: %s", page, order)
	}
}

func TestArch_NoDependencyCrossesABorder(t *testing.T) {
	t.Parallel()
	graph := importGraph(t)
	for _, border := range borders {
		seen := map[string]bool{}
		var visit func(pkg, chain string)
		visit = func(pkg, chain string) {
			if seen[pkg] {
				return
			}
			seen[pkg] = true
			if border.to.has(pkg) {
				t.Errorf("%s crosses a border: %s", chain, border.reason)
				return
			}
			for _, imp := range graph[pkg] {
				visit(imp, chain+" -> "+imp)
			}
		}
		for pkg := range graph {
			if border.from.has(pkg) {
				visit(pkg, pkg)
			}
		}
	}
}

// A package that moves must not leave its rules behind.
func TestArch_RulesNamePackagesThatExist(t *testing.T) {
	t.Parallel()
	packages := slices.Collect(maps.Keys(importGraph(t)))
	named := slices.Concat(slices.Collect(maps.Keys(pure)), strings.Fields(string(impurePackages)))
	for _, border := range borders {
		named = append(named, strings.Fields(string(border.from+" "+border.to))...)
	}
	for _, layer := range layers {
		named = append(named, "internal/"+layer+"/...")
	}
	for _, name := range named {
		if !slices.ContainsFunc(packages, packageSet(name).has) {
			t.Errorf("there is no package %s", name)
		}
	}
}
