package formula

import (
	"cmp"
	"math"
	"reflect"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/sample"
)

// checker turns the parser's tree into terms, and reports wrong names and types in plainer words than expr.
type checker struct {
	*reporter
	patterns  *patterns
	variables map[string]*term // the values of those in scope
	loopList  *term            // the list of the innermost loop
}

// checkCondition checks the whole formula, which must be true or false.
func (c *checker) checkCondition(n ast.Node) *term {
	t := asCondition(c.check(n))
	if t.kind == kindBool || t.kind == kindInvalid {
		return t
	}
	c.fail(n, "not-a-condition", "", "a formula must be true or false; this one is %s", t.kind)
	return c.suggestNonZero(t)
}

// asCondition accepts a term as a condition if its type shows only when the formula runs.
func asCondition(t *term) *term {
	if t.kind != kindOther || t.node.Type().Kind() != reflect.Interface {
		return t
	}
	condition := newTerm(formAsCondition, kindBool, "", t)
	condition.node = t.node
	return condition
}

func (c *checker) check(n ast.Node) *term {
	t := c.checkNode(n)
	t.node = n
	return t
}

// checkOperands returns a term of the type that expr found for a node.
func (c *checker) checkOperands(n ast.Node, f form, name string, operands ...ast.Node) *term {
	args := make([]*term, len(operands))
	for i, operand := range operands {
		args[i] = c.check(operand)
	}
	return newTerm(f, kindOf(n.Type()), name, args...)
}

func literal(v any) *term {
	return &term{form: formLiteral, kind: kindOf(reflect.TypeOf(v)), literal: v}
}

func (c *checker) checkNode(n ast.Node) *term {
	switch n := n.(type) {
	case *ast.BoolNode:
		return literal(n.Value)
	case *ast.IntegerNode:
		return literal(n.Value)
	case *ast.FloatNode:
		return literal(n.Value)
	case *ast.StringNode:
		return literal(n.Value)
	case *ast.BytesNode:
		return literal(n.Value)
	case *ast.IdentifierNode:
		return c.checkName(n)
	case *ast.UnaryNode:
		return c.checkUnary(n)
	case *ast.BinaryNode:
		return c.checkBinary(n)
	case *ast.CallNode:
		return c.checkCall(n)
	case *ast.BuiltinNode:
		return c.checkBuiltin(n)
	case *ast.ConditionalNode:
		return c.checkAlternatives(c.checkOperands(n, formConditional, "", n.Cond, n.Exp1, n.Exp2))
	case *ast.VariableDeclaratorNode:
		return c.checkLet(n)
	case *ast.NilNode:
		return literal(nil)
	case *ast.PointerNode:
		return c.checkPointer(n)
	case *ast.ArrayNode:
		return c.checkOperands(n, formList, "", n.Nodes...)
	case *ast.MapNode:
		return c.checkTable(n)
	case *ast.SliceNode:
		return c.checkSlice(n)
	case *ast.MemberNode:
		return c.checkMember(n)
	case *ast.ChainNode:
		return c.check(n.Node)
	case *ast.PredicateNode:
		return c.check(n.Node)
	}
	return c.fail(n, "syntax", "", "a formula must be a single condition; remove the semicolon") // expr would ignore all but the last
}

// checkMember checks a.b or a[b]. Tivoli's names in this form get a correction.
func (c *checker) checkMember(n *ast.MemberNode) *term {
	if t, ok := c.checkHost(n); ok {
		return t
	}
	if isHostField(n.Node) && n.Node.String() == "HOST.DISK" {
		return c.reportDiskWithPath(n)
	}
	if name := c.source(n); tivoliAttribute(name) != "" {
		c.fail(n, "unknown-attribute", "", "%s is called %s here", name, tivoliAttribute(name))
		return c.suggest(n, tivoliAttribute(name))
	}
	return c.checkLookup(n)
}

// checkName checks the name of a variable, an attribute or a rate.
func (c *checker) checkName(n *ast.IdentifierNode) *term {
	if v := c.variables[n.Value]; v != nil {
		return &term{form: formVariable, kind: v.kind, definition: v, attr: v.attr, attrs: v.attrs, passesOn: v.origins()}
	}
	a := c.table.Lookup(n.Value)
	if a == nil {
		if counter := c.table.Lookup(rateNames[n.Value]); counter != nil {
			return historyTerm(kindFloat, HistoryCall{Name: n.Value, attr: counter, text: n.Value})
		}
		return c.reportUnknownName(n)
	}
	t := &term{form: formAttribute, kind: kindInt, attr: a, attrs: a.Bit}
	if a.Type == sample.TypeText {
		t.kind = kindText
	}
	return t
}

func (c *checker) checkLet(n *ast.VariableDeclaratorNode) *term {
	value := c.check(n.Value)
	outer := c.variables[n.Name]
	c.variables[n.Name] = value
	body := c.check(n.Expr)
	c.variables[n.Name] = outer
	return newTerm(formLet, body.kind, n.Name, value, body).oneOf(body)
}

// checkAlternatives checks a term that has the value of one of its last two operands.
func (c *checker) checkAlternatives(t *term) *term {
	if t.kind == kindInvalid {
		return t
	}
	return c.checkChoices(t, "its alternative", t.args[len(t.args)-2:])
}

// checkChoices refuses a choice between values such as a number and a text. expr would accept it, and fail later.
func (c *checker) checkChoices(t *term, otherName string, choices []*term) *term {
	first := kindOther
	for _, choice := range choices {
		if first == kindOther {
			first = choice.kind
		} else if choice.kind != kindOther && !choice.kind.isLike(first) {
			return c.fail(choice.node, "type", "", "%s is %s, but %s is %s", c.source(choice.node), choice.kind, otherName, first)
		}
	}
	return t.oneOf(choices...)
}

func (c *checker) checkTable(n *ast.MapNode) *term {
	var operands []ast.Node
	seen := map[string]bool{}
	for _, node := range n.Pairs {
		pair := node.(*ast.PairNode)
		if key, ok := pair.Key.(*ast.StringNode); ok {
			if seen[key.Value] {
				return c.fail(key, "twice", "", "the table has %s twice", key)
			}
			seen[key.Value] = true
		}
		operands = append(operands, pair.Key, pair.Value)
	}
	return c.checkOperands(n, formTable, "", operands...)
}

// checkLookup checks a[b] and a.b.
func (c *checker) checkLookup(n *ast.MemberNode) *term {
	t := c.checkOperands(n, formLookup, "get", n.Node, n.Property)
	if t.kind == kindInvalid {
		return t
	}
	from, key := t.args[0], t.args[1]
	if attr, _ := possibleKeywords(key); attr != nil && !c.checkKeywords(key, anyMember(from)) {
		return &term{}
	}
	return c.checkChoices(t, "another value of the table", from.valuesAt(key))
}

// anyMember returns a term that stands for each element of a list, or each key of a table.
func anyMember(t *term) *term { return newTerm(formPointer, kindOther, "").oneOf(t.members()...) }

func (c *checker) checkSlice(n *ast.SliceNode) *term {
	from := cmp.Or[ast.Node](n.From, &ast.IntegerNode{})
	to := cmp.Or[ast.Node](n.To, &ast.IntegerNode{Value: math.MaxInt})
	return c.checkOperands(n, formSlice, "", n.Node, from, to)
}

func (c *checker) checkPointer(n *ast.PointerNode) *term {
	t := newTerm(formPointer, kindOf(n.Type()), n.Name)
	if n.Name == "" && c.loopList != nil {
		t.oneOf(c.loopList.members()...)
	}
	return t
}
