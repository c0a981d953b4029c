package selector

// RequiredText returns the string that a property must equal in every match, so that a caller can use an index.
func (s *Selector) RequiredText(name string) (text string, ok bool) {
	return requiredText(s.root, name)
}

func requiredText(n node, name string) (text string, ok bool) {
	switch x := n.(type) {
	case logical:
		if x.on != True { // an OR
			return "", false
		}
		if text, ok = requiredText(x.a, name); ok {
			return text, true
		}
		return requiredText(x.b, name)
	case compared:
		for _, sides := range [][2]node{{x.a, x.b}, {x.b, x.a}} {
			p, isProperty := sides[0].(property)
			c, isConstant := sides[1].(constant)
			isNamed := isProperty && p.name == name
			isText := isConstant && c.v.Kind == String
			if x.op == "=" && isNamed && isText {
				return c.v.Str, true
			}
		}
	}
	return "", false
}
