package formula

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/expr-lang/expr/builtin"

	"github.com/situationd/situationd/situations/sample"
)

// foreignSyntax is a mistake in a formula that comes from the syntax of another language.
type foreignSyntax struct {
	Mistake
	fix string // the replacement text
}

// foreignWords maps words of SQL, Tivoli and MQSC's WHERE to their equivalents in formulas.
var foreignWords = map[string]string{
	"AND": "and", "OR": "or", "NOT": "not", "IN": "in", "MATCHES": "matches", "CONTAINS": "contains",
	"And": "and", "Or": "or", "Not": "not", "In": "in", "TRUE": "true", "FALSE": "false", "True": "true", "False": "false",
	"EQ": "==", "NE": "!=", "GT": ">", "LT": "<", "GE": ">=", "LE": "<=", "is": "==", "IS": "==",
}

var foreignOperators = map[string]string{"<>": "!=", "=<": "<=", "=>": ">=", "&": "and", "|": "or"}

// tivoliNames maps Tivoli's attribute names to their names in formulas.
var tivoliNames = map[string]string{
	"Queue_Data.Queue_Name":      "QUEUE",
	"Queue_Data.MQ_Manager_Name": "QMGR",
	"Queue_Data.Input_Opens":     "IPPROCS",
	"Queue_Data.Current_Depth":   "CURDEPTH",
}

// maxForeignMistakes bounds the search, because describing one mistake may read the rest of the formula.
const maxForeignMistakes = 200

// findForeignSyntax reports all such mistakes in a formula at once. Each error includes the whole formula
// with all of them corrected.
func findForeignSyntax(t *sample.Table, src string) []Mistake {
	if mistake, ok := detectTivoliFormula(src); ok {
		return []Mistake{mistake}
	}
	toks := &tokens{list: Scan(src), table: t}
	var mistakes []foreignSyntax
	var fixed strings.Builder
	allFixable := true // every mistake has a known correction
	for i := 0; i < len(toks.list); i++ {
		s, tokenCount, ok := toks.mistakeAt(i)
		if !ok {
			fixed.WriteString(toks.list[i].Text)
			continue
		}
		if len(mistakes) == maxForeignMistakes {
			allFixable = false
			break
		}
		mistakes = append(mistakes, s)
		allFixable = allFixable && s.fix != ""
		fixed.WriteString(s.fix)
		i += tokenCount - 1
	}
	out := make([]Mistake, len(mistakes))
	for i, s := range mistakes {
		out[i] = s.Mistake
		if allFixable {
			out[i].correctedFormula, out[i].replacement = fixed.String(), s.fix
		}
	}
	if len(out) == 0 {
		out = findUnbalancedBracket(toks.list)
	}
	return out
}

// tokens are the tokens of a formula, with the attributes of its group.
type tokens struct {
	list  []Token
	table *sample.Table
}

// neighbour returns the index of the next token in a direction, skipping white space. The index may
// be out of range.
func (t *tokens) neighbour(i, direction int) int {
	for i += direction; i >= 0 && i < len(t.list) && t.list[i].Kind == TokenSpace; i += direction {
	}
	return i
}

func (t *tokens) text(i int) string {
	if i < 0 || i >= len(t.list) {
		return ""
	}
	return t.list[i].Text
}

// join returns the text of the tokens in [from, to).
func (t *tokens) join(from, to int) string {
	var b strings.Builder
	for _, token := range t.list[from:to] {
		b.WriteString(token.Text)
	}
	return b.String()
}

// endsComparison reports whether a comparison cannot continue beyond token i in a direction.
func (t *tokens) endsComparison(i, direction int) bool {
	return slices.Contains([]string{"", "and", "or", "not", "&&", "||", "&", "|", "(", ")", "!"}, strings.ToLower(t.text(t.neighbour(i, direction))))
}

// comparedAttribute returns the attribute that the tokens from first to last are compared with. It returns
// nil if the other operand is not a plain name, or if the tokens are only a part of their operand.
func (t *tokens) comparedAttribute(first, last int) *sample.Attribute {
	for _, side := range []struct{ near, far, direction int }{{first, last, -1}, {last, first, 1}} {
		direction := side.direction
		operator := t.neighbour(side.near, direction)
		if operator < 0 || operator >= len(t.list) || !slices.Contains([]string{"==", "=", "!=", "<>", "<", "<=", "=<", ">", ">=", "=>", "EQ", "NE", "GT", "LT", "GE", "LE"}, t.text(operator)) {
			continue
		}
		name := t.neighbour(operator, direction)
		if !t.endsComparison(name, direction) || !t.endsComparison(side.far, -direction) {
			return nil // part of a longer expression
		}
		if a := t.table.Lookup(t.text(name)); a != nil {
			return a
		}
	}
	return nil
}

// newMistake returns a mistake that covers a number of tokens, starting at token i.
func (t *tokens) newMistake(i, tokenCount int, fix, format string, args ...any) (foreignSyntax, int, bool) {
	e := Mistake{From: t.list[i].From, To: t.list[i+tokenCount-1].To, Code: "syntax", Message: fmt.Sprintf(format, args...)}
	return foreignSyntax{e, fix}, tokenCount, true
}

// mistakeAt looks for a mistake that starts at token i, and returns the number of tokens that it covers.
func (t *tokens) mistakeAt(i int) (s foreignSyntax, tokenCount int, ok bool) {
	tok := t.list[i]
	switch tok.Kind {
	case TokenWord:
		return t.checkWord(i)
	case TokenNumber:
		return t.checkNumber(i)
	case TokenString:
		if len(tok.Text) < 2 || tok.Text[len(tok.Text)-1] != tok.Text[0] {
			s, _, _ = t.newMistake(i, 1, "", "this text has no closing quote")
			s.To = s.From + 1
			return s, 1, true
		}
	case TokenOperator:
		return t.checkOperator(i)
	case TokenSpace:
	}
	return foreignSyntax{}, 0, false
}

func (t *tokens) checkWord(i int) (foreignSyntax, int, bool) {
	word := t.text(i)
	if end := t.keyEnd(i); end == i+1 {
		return foreignSyntax{}, 0, false // a key such as IN
	} else if end > i {
		key := t.join(i, end)
		return t.newMistake(i, end-i, strconv.Quote(key), "the key %s needs quotes", key)
	}
	if t.text(i-1) == "." || t.text(i+1) == "." {
		return foreignSyntax{}, 0, false // a part of a name such as ORDERS.IN
	}
	next := t.neighbour(i, 1)
	switch strings.ToUpper(word) {
	case "IS":
		if strings.EqualFold(t.text(next), "not") {
			return t.newMistake(i, next-i+1, "!=", `"%s not" is not an operator here; write !=`, word)
		}
	case "LK", "LIKE":
		fix, operator := translateLike(t.text(next))
		if strings.EqualFold(word, "LK") && strings.Contains(t.text(next), "%") {
			fix = "" // in MQSC, % is a character of names
		}
		if fix == "" {
			return t.newMistake(i, 1, "", "%s is not an operator here; use startsWith, endsWith, contains, or matches (for a regular expression)", word)
		}
		return t.newMistake(i, next-i+1, fix, "%s is not an operator here; write %s", word, operator)
	case "IN":
		if t.text(next) != "(" {
			break
		}
		for end := next; end < len(t.list); end++ {
			if slices.Contains([]string{"[", "{", "..", "?"}, t.text(end)) || (end > next && t.text(end) == "(") {
				break // not a list of SQL
			}
			if t.text(end) == ")" && t.text(t.neighbour(end, 1)) != ".." {
				return t.newMistake(i, end-i+1, "in ["+t.join(next+1, end)+"]", "a list must be written in [ ]")
			}
		}
	}
	if fix, isForeign := foreignWords[word]; isForeign {
		return t.newMistake(i, 1, fix, "%s is not an operator here; write %s", word, fix)
	}
	return foreignSyntax{}, 0, false
}

// keyEnd returns the end of a table's unquoted key that begins at token i, or i if there is none.
func (t *tokens) keyEnd(i int) int {
	if before := t.text(t.neighbour(i, -1)); before != "{" && before != "," {
		return i
	}
	end := i
	for end < len(t.list) && sample.IsMQName(t.text(end)) {
		end++
	}
	if t.text(t.neighbour(end-1, 1)) != ":" {
		return i
	}
	return end
}

// translateLike converts a pattern of MQSC's LK or SQL's LIKE to an operator and a text. It returns
// empty strings if no operator can express the pattern.
func translateLike(literal string) (fix, operator string) {
	if len(literal) < 2 || !strings.ContainsAny(literal[:1], `"'`) || literal[0] != literal[len(literal)-1] {
		return "", ""
	}
	text := literal[1 : len(literal)-1]
	bare := strings.Trim(text, "*%")
	if bare == "" || strings.ContainsAny(bare, `*%_?\"'`) {
		return "", ""
	}
	wildcardFirst, wildcardLast := strings.IndexAny(text, "*%") == 0, strings.LastIndexAny(text, "*%") == len(text)-1
	operator = "=="
	switch {
	case wildcardFirst && wildcardLast:
		operator = "contains"
	case wildcardFirst:
		operator = "endsWith"
	case wildcardLast:
		operator = "startsWith"
	}
	return operator + " " + strconv.Quote(bare), operator
}

func (t *tokens) checkNumber(i int) (foreignSyntax, int, bool) {
	text := t.text(i)
	if next := t.neighbour(i, 1); t.text(next) == "%" && !operandFollows(t.list, next+1) {
		s, tokenCount, _ := t.newMistake(i, next-i+1, t.translatePercent(i, next), "%% is not a unit; compare with a share of another attribute")
		s.From = t.list[next].From
		return s, tokenCount, true
	}
	if d, err := time.ParseDuration(text); err == nil && d > 0 && !isNumber(text) {
		fix, _ := durationInUnits(text, t.comparedAttribute(i, i))
		return t.newMistake(i, 1, fix, "%s is not a number; times in a formula are whole seconds", text)
	}
	switch {
	case !isNumber(text):
		return t.newMistake(i, 1, "", "%s is not a number", text)
	case tooLarge(text):
		return t.newMistake(i, 1, "", "this number is too large")
	}
	return foreignSyntax{}, 0, false
}

func (t *tokens) checkOperator(i int) (foreignSyntax, int, bool) {
	text := t.text(i)
	switch text {
	case "=":
		if t.text(t.neighbour(t.neighbour(i, -1), -1)) == "let" {
			break
		}
		if before := t.text(i - 1); before == "==" || before == "!=" {
			return t.newMistake(i, 1, " ", "%s= does not compare; write %s", before, before)
		}
		return t.newMistake(i, 1, "==", "a single = does not compare; write ==")
	case "&{", "${":
		return t.reportPlaceholder(i)
	case "“", "”", "„", "‘", "’":
		return t.reportCurlyQuotes(i)
	case "≥", "≤", "≠":
		fix := map[string]string{"≥": ">=", "≤": "<=", "≠": "!="}[text]
		return t.newMistake(i, 1, fix, "%s is not an operator here; write %s", text, fix)
	case "|":
		if _, isPipe := builtin.Index[t.text(t.neighbour(i, 1))]; isPipe {
			return foreignSyntax{}, 0, false
		}
	}
	if fix, isForeign := foreignOperators[text]; isForeign {
		return t.newMistake(i, 1, t.withBlanks(i, fix), "%s is not an operator here; write %s", text, fix)
	}
	return foreignSyntax{}, 0, false
}

// reportPlaceholder reports ${NAME} or &{Group.Name}, which are valid only in texts and arguments.
func (t *tokens) reportPlaceholder(i int) (foreignSyntax, int, bool) {
	for j := i + 1; j < len(t.list) && t.text(j) != "}"; j++ {
		if t.text(j+1) != "}" {
			continue
		}
		name := t.join(i+1, j+1)
		fix := name
		if known, ok := tivoliNames[name]; ok {
			fix = known
		}
		s, tokenCount, _ := t.newMistake(i, j+2-i, fix, "names in a formula must be written without %s}; write %s", t.text(i), fix)
		if t.table.Lookup(strings.ToUpper(fix)) == nil {
			s.fix = "" // it would be taken for a text without quotes
		}
		return s, tokenCount, true
	}
	return t.newMistake(i, 1, "", "names in a formula must be written without %s}", t.text(i))
}

// operandFollows distinguishes the remainder operator in 7 % 2 from the percent sign in 80%.
func operandFollows(toks []Token, i int) bool {
	for ; i < len(toks); i++ {
		switch toks[i].Kind {
		case TokenSpace:
			continue
		case TokenNumber, TokenString:
			return true
		case TokenWord:
			_, isForeign := foreignWords[toks[i].Text]
			return !isForeign && toks[i].Text != "and" && toks[i].Text != "or"
		case TokenOperator:
			return toks[i].Text == "(" || toks[i].Text == "#"
		}
	}
	return false
}

func isNumber(s string) bool {
	s = strings.ReplaceAll(s, "_", "")
	if _, err := strconv.ParseFloat(s, 64); err == nil {
		return true
	}
	_, err := strconv.ParseInt(s, 0, 64)
	return err == nil
}

// tooLarge reports whether a number exceeds 64 bits. MQ's numbers have at most nine digits, so that
// is a mistake.
func tooLarge(s string) bool {
	s = strings.ReplaceAll(s, "_", "")
	if _, err := strconv.ParseInt(s, 0, 64); err == nil || !errors.Is(err, strconv.ErrRange) {
		f, _ := strconv.ParseFloat(s, 64)
		return f > 1e18
	}
	return true
}

// findUnbalancedBracket finds the first bracket without a partner.
func findUnbalancedBracket(toks []Token) []Mistake {
	partner := map[string]string{")": "(", "]": "[", "}": "{"}
	var unclosed []Token
	for _, t := range toks {
		if t.Kind != TokenOperator {
			continue
		}
		switch t.Text {
		case "(", "[", "{":
			unclosed = append(unclosed, t)
		case ")", "]", "}":
			if len(unclosed) == 0 || unclosed[len(unclosed)-1].Text != partner[t.Text] {
				return []Mistake{{From: t.From, To: t.To, Code: "syntax", Message: "this " + t.Text + " closes nothing"}}
			}
			unclosed = unclosed[:len(unclosed)-1]
		}
	}
	if len(unclosed) > 0 {
		t := unclosed[len(unclosed)-1]
		return []Mistake{{From: t.From, To: t.To, Code: "syntax", Message: "this " + t.Text + " is never closed"}}
	}
	return nil
}

// translatePercent returns the replacement for a number and its percent sign, which are the tokens from number
// to sign. It returns "" if the whole that they refer to is unknown.
func (t *tokens) translatePercent(number, sign int) string {
	if strings.Trim(t.text(number), "0123456789.") != "" { // first, because 1e999999 takes long to convert
		return ""
	}
	percent, ok := new(big.Rat).SetString(t.text(number))
	if !ok {
		return ""
	}
	factor, exact := percentToFactor(percent)
	if t.multipliesMaxDepth(number, -1) || (t.multipliesMaxDepth(sign, 1) && t.text(t.neighbour(number, -1)) != "/") {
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
	case a.Name != "CURDEPTH" || t.table.Group != sample.GroupQueue:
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

var (
	tivoliWord = regexp.MustCompile(`^\s*(?:(\*[A-Z]+)|([()])|'([^']*)'|"([^"]*)"|([^\s,()'"]+))`)
	// tivoliOperators maps the operators of Tivoli's formula language to their equivalents.
	tivoliOperators = map[string]string{
		"*EQ": "==", "*NE": "!=", "*GT": ">", "*GE": ">=", "*LT": "<", "*LE": "<=", "*AND": "and", "*OR": "or",
	}
)

// detectTivoliFormula detects a formula copied from Tivoli's situation editor, such as `*IF *VALUE
// Queue_Data.Input_Opens *EQ 0`. It returns an error that suggests the translation.
func detectTivoliFormula(src string) (Mistake, bool) {
	if !strings.Contains(src, "*VALUE") && !strings.HasPrefix(strings.TrimSpace(src), "*IF") {
		return Mistake{}, false
	}
	mistake := Mistake{To: len([]rune(src)), Code: "syntax", Message: "this is a formula of Tivoli's situation editor",
		Help: []string{"list the attribute names with: situationd attributes queue"}}
	if translated, ok := translateTivoli(src); ok {
		mistake.correctedFormula, mistake.Help = translated, nil
	}
	return mistake, true
}

// translateTivoli translates comparisons of an attribute with a single value. It fails on any other
// construct instead of guessing.
func translateTivoli(src string) (string, bool) {
	var out []string
	var attr *sample.Attribute
	for rest := src; strings.TrimSpace(rest) != ""; {
		m := tivoliWord.FindStringSubmatch(rest)
		if m == nil {
			return "", false
		}
		rest = rest[len(m[0]):]
		keyword, bracket, word := m[1], m[2], m[5]
		switch {
		case keyword == "*IF", keyword == "*VALUE":
		case keyword != "":
			operator, ok := tivoliOperators[keyword]
			if !ok {
				return "", false
			}
			out = append(out, operator)
		case bracket != "":
			out = append(out, bracket)
		case attr == nil:
			attr = sample.QueueTable.Lookup(tivoliAttribute(word))
			if attr == nil {
				return "", false
			}
			out = append(out, attr.Name)
		default:
			value := m[3] + m[4] + word
			if attr.Type == sample.TypeNumber {
				if !isNumber(value) {
					return "", false
				}
			} else {
				value = strconv.Quote(value)
				if strings.ContainsAny(value, "*?") { // a pattern
					return "", false
				}
			}
			out = append(out, value)
			attr = nil
		}
	}
	var b strings.Builder
	for i, word := range out {
		if i > 0 && out[i-1] != "(" && word != ")" {
			b.WriteByte(' ')
		}
		b.WriteString(word)
	}
	return b.String(), true
}

// tivoliAttribute returns our name for Group.Name or Application.Group.Name, or "".
func tivoliAttribute(name string) string {
	parts := strings.Split(name, ".")
	return tivoliNames[strings.Join(parts[max(len(parts)-2, 0):], ".")]
}
