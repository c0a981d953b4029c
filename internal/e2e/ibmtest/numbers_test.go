package ibmtest

import (
	"context"
	"encoding/json"
	"flag"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// IBM's Go module is not in go.mod, because it needs cgo and IBM's headers.
const goModule = "github.com/ibm-messaging/mq-golang/v5"

// release is a version of that module, with the command level of its constants.
type release struct{ version, sum, level string }

var (
	mq94 = release{"v5.6.4", "h1:C7b0xUCXc+urjeoFfPmMn5Dq7J/yD5Hanqx2xacsQd8=", "943"}
	mq10 = release{"v5.7.2", "h1:ONq3Wykce9lBqTAeFlngpr5ikW2mxpzmC/q6iweDNtg=", "1000"}
)

var moduleRequired = flag.Bool("ibm.required", false, "fail if IBM's Go module cannot be downloaded, instead of skipping")

// ibmConstants reads the constants for 64-bit Linux from IBM's Go module.
func ibmConstants(t *testing.T, r release) constants {
	t.Helper()
	goModule := goModule + "@" + r.version
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	download := exec.CommandContext(ctx, "go", "mod", "download", "-json", goModule)
	download.Dir = t.TempDir() // outside of the module, so that go.sum stays as it is
	out, err := download.Output()
	if err != nil && !*moduleRequired {
		t.Skipf("cannot download %s: %v\n%s", goModule, err, out)
	}
	var module struct{ Dir, Sum string }
	if json.Unmarshal(out, &module) != nil || module.Sum != r.sum {
		t.Fatalf("%s does not have the checksum %s: %v\n%s", goModule, r.sum, err, out)
	}
	ibm := constants{}
	ibm.add(parseFile(t, filepath.Join(module.Dir, "ibmmq", "cmqc_linux_amd64.go")))
	if level := ibm.text(ibm["MQCMDL_CURRENT_LEVEL"]); level != r.level {
		t.Fatalf("%s has command level %s, not %s", goModule, level, r.level)
	}
	return ibm
}

func TestNumbers_AreIBMs(t *testing.T) { compareNumbers(t, mq94) }

func TestNumbers_AreThoseOfMQ10(t *testing.T) {
	if !*moduleRequired {
		t.Skip("needs -ibm.required")
	}
	compareNumbers(t, mq10)
}

func compareNumbers(t *testing.T, r release) {
	ibm, files := ibmConstants(t, r), sourceFiles(t)
	compared := 0
	compare := func(where, value, name string) {
		compared++
		switch e := ibm[name]; {
		case e == nil:
			t.Errorf("%s: IBM has no constant %s", where, name)
		case ibm.text(e) != value:
			t.Errorf("%s is %s, but IBM's %s is %s", where, value, name, ibm.text(e))
		}
	}
	compareConstants(t, files, compare)
	compareTables(t, tablesOf(files), compare)
	if t.Logf("%d numbers compared", compared); compared < 1000 {
		t.Error("too few numbers were found")
	}
}

// ownNames are constants with a name in IBM's style that IBM does not have.
var ownNames = []string{"MQOO_INPUT"}

// compareConstants checks each constant whose name, or the first word of whose comment, is one of IBM's names.
// A literal of a type that the MQI uses must have such a name, or a comment that explains it.
func compareConstants(t *testing.T, files []sourceFile, compare func(where, value, name string)) {
	packages := map[string]constants{}
	for _, file := range files {
		if packages[file.dir] == nil {
			packages[file.dir] = constants{}
		}
		packages[file.dir].add(file.syntax)
	}
	for _, file := range files {
		for _, spec := range specs(file.syntax, token.CONST) {
			name, value := spec.Names[0].Name, packages[file.dir].text(spec.Values[0])
			where, comment := file.path+": "+name, strings.TrimSpace(spec.Comment.Text())
			first, _, _ := strings.Cut(comment, " ")
			first = strings.TrimRight(first, ",:;")
			_, literal := spec.Values[0].(*ast.BasicLit)
			switch {
			case slices.Contains(ownNames, name):
			case ibmName.MatchString(name):
				compare(where, value, name)
			case ibmName.MatchString(first):
				compare(where, value, first)
			case literal && comment == "" && spec.Type != nil && slices.Contains([]string{"int32", "mqi.Reason"}, types.ExprString(spec.Type)):
				t.Errorf("%s: add a comment behind the value, with IBM's name for it: // MQCA_Q_NAME", where)
			}
		}
	}
}

// compareTables checks the numbers in tables. testdata/tables.txt has IBM's names for those of each row.
func compareTables(t *testing.T, rows tableRows, compare func(where, value, name string)) {
	text, err := os.ReadFile("testdata/tables.txt")
	if err != nil {
		t.Fatal(err)
	}
	names := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		if label, list, ok := strings.Cut(line, " = "); ok && line[0] != '#' {
			names[label] = strings.Fields(list)
			if rows[label] == nil {
				t.Errorf("testdata/tables.txt: no table has the row %s", label)
			}
		}
	}
	for _, label := range slices.Sorted(maps.Keys(rows)) {
		values, want := rows[label], names[label]
		if last := label[strings.LastIndexByte(label, ' ')+1:]; ibmName.MatchString(last) {
			want = []string{last}
		}
		if len(want) != len(values) {
			t.Errorf("testdata/tables.txt needs a name for each number of %s = %s", label, strings.Join(values, " "))
			continue
		}
		for i, name := range want {
			if name != "-" {
				compare(label, values[i], name)
			}
		}
	}
}
