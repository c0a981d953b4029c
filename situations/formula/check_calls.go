package formula

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/builtin"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// FunctionNames lists the functions that a formula may call.
var FunctionNames = []string{"READERS", "known", "percent", "CHANGE", "PCTCHANGE", "AVG", "MIN", "MAX", "SITUATION", "PROCESSES", "PROBE"}

// checkCall checks a function call.
func (c *checker) checkCall(n *ast.CallNode) *term {
	if m, ok := n.Callee.(*ast.MemberNode); ok {
		if isHostField(m) {
			return c.reportCalledValue(n)
		}
		return c.checkOperands(n, formMethod, "", append([]ast.Node{m.Node, m.Property}, n.Arguments...)...)
	}
	id, ok := n.Callee.(*ast.IdentifierNode)
	if !ok {
		return c.fail(n, "syntax", "", "this is not a function")
	}
	switch id.Value {
	case "READERS":
		return c.checkReaders(n)
	case "known":
		return c.checkKnown(n)
	case "percent":
		return c.checkPercent(n)
	case "SITUATION":
		return c.checkSituationRef(n)
	case "PROCESSES":
		return c.checkProcesses(n)
	case "PROBE":
		return c.checkProbe(n)
	}
	if _, ok := historyFunctions[id.Value]; ok {
		return c.checkHistoryCall(n, id.Value)
	}
	if c.table.Lookup(id.Value) != nil {
		return c.reportCalledValue(n)
	}
	return c.reportUnknownFunction(n, id.Value)
}

// reportCalledValue reports a value that is written like a function, such as HOST.DISK("/var/mqm") or UNCOM(YES).
func (c *checker) reportCalledValue(n *ast.CallNode) *term {
	name := n.Callee.String()
	isHostDisk := name == "HOST.DISK" || c.table.Lookup(name) == sample.HostTable.Lookup("DISK")
	if isHostDisk {
		return c.reportDiskWithPath(n)
	}
	return c.fail(n, "unknown-function", "compare it with ==, != or >", "%s is a value, not a function; remove the ( )", name)
}

// isHostField reports whether a node is HOST.CPU, HOST.MEMORY or HOST.DISK.
func isHostField(n ast.Node) bool {
	m, ok := n.(*ast.MemberNode)
	if !ok {
		return false
	}
	field, isText := m.Property.(*ast.StringNode)
	return isText && slices.Contains(hostNames, field.Value) && m.Node.String() == "HOST"
}

func (c *checker) reportDiskWithPath(n ast.Node) *term {
	return c.fail(n, "unknown-function", "for MQ's disks, watch qmgr and test QMFSUSE; for any other disk, write a probe with a command",
		"HOST.DISK takes no path; it is the disk of situationd's own folder")
}

// checkBuiltin checks a call of one of expr's functions.
func (c *checker) checkBuiltin(n *ast.BuiltinNode) *term {
	switch {
	case n.Name == "now":
		return c.fail(n, "unknown-function", "limit the hours of a rule with the key during", "a formula cannot read the date or time")
	case isMisspeltHistoryCall(n):
		return c.reportUnknownFunction(n, n.Name)
	case !builtin.Builtins[builtin.Index[n.Name]].Predicate:
		return c.checkOperands(n, formFunction, n.Name, n.Arguments...)
	}
	args := []*term{c.check(n.Arguments[0])}
	outer := c.loopList
	c.loopList = args[0]
	for _, arg := range n.Arguments[1:] {
		args = append(args, c.check(arg))
	}
	c.loopList = outer
	return newTerm(formLoop, kindOf(n.Type()), n.Name, args...)
}

// isMisspeltHistoryCall recognizes max(CURDEPTH) and max(CURDEPTH, "5m"), where MAX was meant.
func isMisspeltHistoryCall(n *ast.BuiltinNode) bool {
	hasOneNumber := len(n.Arguments) == 1 && kindOf(n.Arguments[0].Type()).isNumeric()
	hasWindow := len(n.Arguments) == 2 && kindOf(n.Arguments[1].Type()) == kindText
	return (n.Name == "min" || n.Name == "max") && (hasOneNumber || hasWindow)
}

func (c *checker) checkReaders(n *ast.CallNode) *term {
	if c.table.Group != sample.GroupQueue {
		return c.fail(n, "unknown-function", "", "READERS counts applications that read a queue; this formula is about %s", sample.Noun(c.table.Group))
	}
	if len(n.Arguments) == 1 {
		if s, ok := n.Arguments[0].(*ast.StringNode); ok {
			return &term{form: formReaders, kind: kindInt, name: s.Value, attrs: c.table.Bits("IPPROCS")} // unknown if IPPROCS is
		}
	}
	return c.fail(n, "type", `for example: READERS("ORDER*") == 0`, "READERS needs one pattern of application names, in quotes")
}

func (c *checker) checkKnown(n *ast.CallNode) *term {
	if len(n.Arguments) == 1 {
		if id, ok := n.Arguments[0].(*ast.IdentifierNode); ok {
			t := c.check(id)
			if t.kind == kindInvalid {
				return t
			}
			if t.attr == nil {
				return c.fail(n, "type", "for example: known(MSGAGE)", "known( ) needs the name of one attribute; %s is calculated", id.Value)
			}
			return &term{form: formKnown, kind: kindBool, attrs: t.attr.Bit}
		}
	}
	return c.fail(n, "type", "for example: known(MSGAGE)", "known( ) needs the name of one attribute")
}

func (c *checker) checkPercent(n *ast.CallNode) *term {
	if len(n.Arguments) != 2 {
		return c.fail(n, "type", "for example: percent(CURDEPTH, MAXDEPTH) > 80", "percent( ) needs two numbers, the part and the whole")
	}
	part, whole := c.check(n.Arguments[0]), c.check(n.Arguments[1])
	if part.kind == kindInvalid || whole.kind == kindInvalid {
		return &term{}
	}
	if !part.kind.mayBeNumeric() || !whole.kind.mayBeNumeric() {
		return c.fail(n, "type", "for example: percent(CURDEPTH, MAXDEPTH) > 80", "percent( ) needs two numbers, the part and the whole")
	}
	return newTerm(formPercent, kindFloat, "", part, whole)
}

// checkSituationRef checks SITUATION("name").
func (c *checker) checkSituationRef(n *ast.CallNode) *term {
	name, ok := singleTextArgument(n)
	if !ok {
		return c.fail(n, "type", `for example: SITUATION("HostSaturated") and CURDEPTH > 100`, "SITUATION needs the name of one situation, in quotes")
	}
	return newTerm(formSituation, kindBool, name)
}

// checkHistoryCall checks CHANGE(CURDEPTH) or AVG(CURDEPTH, "5m").
func (c *checker) checkHistoryCall(n *ast.CallNode, name string) *term {
	example := "for example: " + name + `(CURDEPTH, "5m") > 100`
	if c.table.Group != sample.GroupQueue {
		example = ""
	}
	if name == "MIN" || name == "MAX" {
		example = strings.TrimSpace(example + "\nto choose among numbers, write " + strings.ToLower(name))
	}
	windowed := len(n.Arguments) == 2
	switch {
	case historyFunctions[name] && !windowed:
		return c.fail(n, "type", example, "%s needs an attribute, and a period in quotes", name)
	case len(n.Arguments) != 1 && !windowed:
		return c.fail(n, "type", example, "%s needs one attribute, and may also take a period in quotes", name)
	}
	id, ok := n.Arguments[0].(*ast.IdentifierNode)
	if !ok || c.variables[id.Value] != nil {
		return c.fail(n.Arguments[0], "type", example, "%s takes one attribute, not a calculation", name)
	}
	t := c.check(id)
	if t.kind == kindInvalid {
		return t
	}
	if counter := rateNames[id.Value]; t.form == formHistory {
		return c.fail(n, "type", "for the messages of a period, write: CHANGE("+counter+`, "5m")`, "%s needs an attribute; %s is calculated", name, id.Value)
	}
	if t.kind != kindInt {
		return c.fail(n, "type", example, "%s needs a number; %s is %s", name, id.Value, t.kind)
	}
	r := HistoryCall{Name: name, attr: t.attr, text: c.source(n)}
	if windowed {
		text, ok := n.Arguments[1].(*ast.StringNode)
		if !ok {
			return c.fail(n.Arguments[1], "type", example, "the period of %s must be in quotes", name)
		}
		d, mistake := yamlfile.ParseDuration(text.Value)
		switch {
		case mistake != nil:
			return c.fail(n.Arguments[1], "type", example, "%s", mistake.Message)
		case d <= 0 || d > maxWindow:
			return c.fail(n.Arguments[1], "type", example, "the period of %s must be above 0 and at most %d days", name, int(maxWindow.Hours())/24)
		}
		r.window = d
	}
	if name == "AVG" || name == "PCTCHANGE" {
		return historyTerm(kindFloat, r)
	}
	return historyTerm(kindInt, r)
}

func historyTerm(k kind, call HistoryCall) *term {
	return &term{form: formHistory, kind: k, history: &call, attrs: call.attr.Bit}
}

func (c *checker) hostTerm(n ast.Node, k kind, name, arg string) *term {
	return &term{form: formHost, kind: k, host: &HostRef{Kind: name, Arg: arg, text: c.source(n)}}
}

// checkHost checks HOST.CPU; false if the node is something else.
func (c *checker) checkHost(n ast.Node) (*term, bool) {
	m, ok := n.(*ast.MemberNode)
	if !ok {
		return &term{}, false
	}
	id, isName := m.Node.(*ast.IdentifierNode)
	property, isText := m.Property.(*ast.StringNode)
	if !isName || !isText || !strings.EqualFold(id.Value, "HOST") {
		return &term{}, false
	}
	if id.Value != "HOST" || !slices.Contains(hostNames, property.Value) {
		c.fail(n, "unknown-attribute", "", "unknown host attribute; use one of HOST.%s", strings.Join(hostNames, ", HOST."))
		if upper := strings.ToUpper(property.Value); slices.Contains(hostNames, upper) {
			return c.suggest(n, "HOST."+upper), true
		}
		return &term{}, true
	}
	return c.hostTerm(n, kindFloat, "HOST", property.Value), true
}

// checkProcesses checks PROCESSES("pattern").
func (c *checker) checkProcesses(n *ast.CallNode) *term {
	pattern, ok := singleTextArgument(n)
	if !ok {
		return c.fail(n, "type", `for example: PROCESSES("orders*") == 0`, "PROCESSES needs one pattern of program names, in quotes")
	}
	return c.hostTerm(n, kindInt, "PROCESSES", pattern)
}

// checkProbe checks PROBE("name").
func (c *checker) checkProbe(n *ast.CallNode) *term {
	name, ok := singleTextArgument(n)
	if !ok {
		return c.fail(n, "type", `for example: not PROBE("health")`, "PROBE needs the name of one probe, in quotes")
	}
	return c.hostTerm(n, kindBool, "PROBE", name)
}

func singleTextArgument(n *ast.CallNode) (string, bool) {
	if len(n.Arguments) != 1 {
		return "", false
	}
	text, ok := n.Arguments[0].(*ast.StringNode)
	if !ok || text.Value == "" {
		return "", false
	}
	return text.Value, true
}
