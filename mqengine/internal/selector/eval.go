package selector

// node is a node of the expression tree.
type node interface{ eval(src Source) Value }

type (
	constant struct{ v Value }
	property struct{ name string }
	// logical is AND or OR.
	logical struct {
		a, b node
		on   Truth // the value of a for which the result is b: True for AND, False for OR
	}
	negated  struct{ x node }
	compared struct {
		op   string
		a, b node
	}
	computed struct {
		op   byte
		a, b node
	}
	nullTest struct {
		x   node
		not bool
	}
	inList struct {
		x    node
		list []string
	}
	likeTest struct {
		x   node
		pat pattern
	}
)

// conditional reports whether n may be used as a condition. A property may, because it can be a boolean.
func conditional(n node) bool {
	switch x := n.(type) {
	case constant:
		return x.v.Kind == Bool
	case computed:
		return false
	default:
		return true
	}
}

func (c constant) eval(Source) Value     { return c.v }
func (p property) eval(src Source) Value { return src.Property(p.name) }

func (l logical) eval(src Source) Value {
	a := l.a.eval(src).truth()
	if a == l.on.not() {
		return a.value()
	}
	b := l.b.eval(src).truth()
	if a == Unknown && b == l.on {
		b = Unknown
	}
	return b.value()
}

func (n negated) eval(src Source) Value { return n.x.eval(src).truth().not().value() }

func (n nullTest) eval(src Source) Value {
	return truth((n.x.eval(src).Kind == Null) != n.not).value()
}

func (c compared) eval(src Source) Value {
	a, b := c.a.eval(src), c.b.eval(src)
	if a.Kind == Null || b.Kind == Null {
		return Value{}
	}
	if c.op == "=" || c.op == "<>" {
		same, ok := equal(a, b)
		return truth(ok && same == (c.op == "=")).value()
	}
	if !a.numeric() || !b.numeric() {
		return truth(false).value()
	}
	o := order(a, b)
	switch c.op {
	case "<":
		return truth(o < 0).value()
	case "<=":
		return truth(o <= 0).value()
	case ">":
		return truth(o > 0).value()
	default:
		return truth(o >= 0).value()
	}
}

// eval returns null if an operand is not a number, or on integer division by zero.
func (c computed) eval(src Source) Value {
	a, b := c.a.eval(src), c.b.eval(src)
	switch {
	case !a.numeric() || !b.numeric():
		return Value{}
	case a.Kind == Int && b.Kind == Int:
		return c.integer(a.Int, b.Int)
	}
	x := a.float()
	y := b.float()
	r := 0.0
	switch c.op {
	case '+':
		r = x + y
	case '-':
		r = x - y
	case '*':
		r = x * y
	default:
		r = x / y
	}
	return Value{Kind: Float, Float: r}
}

func (c computed) integer(x, y int64) Value {
	v := Value{Kind: Int}
	switch c.op {
	case '+':
		v.Int = x + y
	case '-':
		v.Int = x - y
	case '*':
		v.Int = x * y
	default:
		if y == 0 {
			return Value{}
		}
		v.Int = x / y
	}
	return v
}

func (a inList) eval(src Source) Value {
	v := a.x.eval(src)
	if v.Kind == Null {
		return Value{}
	}
	for _, s := range a.list {
		if v.Kind == String && v.isSpelled(s) {
			return truth(true).value()
		}
	}
	return truth(false).value()
}

func (l likeTest) eval(src Source) Value {
	v := l.x.eval(src)
	if v.Kind == Null || len(v.Str) > maxLike {
		return Value{}
	}
	return truth(v.Kind == String && v.hasSpelling(l.pat.matches)).value()
}
