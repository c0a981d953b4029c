package situations

import (
	"math/big"
	"strconv"
	"strings"
)

// translatePercent returns the replacement for a number and its percent sign, which are the tokens from number
// to sign. It returns "" if the whole that they refer to is unknown.
func (t *tokens) translatePercent(number, sign int) string {
	percent, ok := new(big.Rat).SetString(t.text(number))
	if !ok || strings.Trim(t.text(number), "0123456789.") != "" {
		return ""
	}
	factor, exact := percentToFactor(percent)
	if t.multipliesMaxDepth(number, -1) || t.multipliesMaxDepth(sign, 1) && t.text(t.neighbour(number, -1)) != "/" {
		switch {
		case exact:
			return factor
		case t.multipliesMaxDepth(number, -1):
			return t.text(number) + " / 100"
		}
		return ""
	}
	switch a := t.comparedAttribute(number, sign); {
	case a == nil:
		return ""
	case a.Unit == "percent":
		return t.text(number)
	case a.Name != "CURDEPTH" || t.table.group != GroupQueue:
		return ""
	case exact:
		return factor + " * MAXDEPTH"
	default:
		return t.text(number) + " * MAXDEPTH / 100"
	}
}

// multipliesMaxDepth reports whether * and MAXDEPTH follow token i in a direction.
func (t *tokens) multipliesMaxDepth(i, direction int) bool {
	operator := t.neighbour(i, direction)
	return t.text(operator) == "*" && strings.EqualFold(t.text(t.neighbour(operator, direction)), "MAXDEPTH")
}

// percentToFactor converts 80 to 0.8. exact is false if rounding could change a comparison at the threshold:
// 0.07 * 100 is not 7 in binary. A relative error of at most 2^-54 vanishes when the product is rounded.
func percentToFactor(percent *big.Rat) (factor string, exact bool) {
	share := new(big.Rat).Quo(percent, big.NewRat(100, 1))
	f, exact := share.Float64()
	if stored := new(big.Rat).SetFloat64(f); !exact && stored != nil {
		difference := stored.Abs(stored.Sub(stored, share))
		exact = difference.Quo(difference, share).Cmp(big.NewRat(1, 1<<54)) <= 0
	}
	return strconv.FormatFloat(f, 'f', -1, 64), exact
}

// reportCurlyQuotes reports a text in typographic quotes. The correction leaves the words inside as they are.
func (t *tokens) reportCurlyQuotes(i int) (foreignSyntax, int, bool) {
	closing := `“”`
	if opening := t.text(i); opening == "‘" || opening == "’" {
		closing = "‘’"
	}
	var text strings.Builder
	fix, end := "", i
	for j := i + 1; j < len(t.list) && fix == ""; j++ {
		if strings.Contains(closing, t.text(j)) {
			fix, end = strconv.Quote(text.String()), j
		}
		text.WriteString(t.text(j))
	}
	if strings.Contains(text.String(), `\`) {
		fix = "" // it may or may not begin an escape
	}
	return t.newMistake(i, end-i+1, fix, "%s is not a quote here; write \"", t.text(i))
}

// withBlanks separates a word that replaces token i from its neighbours.
func (t *tokens) withBlanks(i int, replacement string) string {
	if !isWordChar(rune(replacement[0])) {
		return replacement
	}
	if t.neighbour(i, -1) == i-1 {
		replacement = " " + replacement
	}
	if t.neighbour(i, 1) == i+1 {
		replacement += " "
	}
	return replacement
}
