package formula

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/expr-lang/expr/ast"
)

// maxPatternSize bounds the regular expressions of one formula; see patternSize.
const maxPatternSize = 20_000

var errPatternTooLarge = errors.New("the regular expressions of this formula are too large; use smaller counts in { } and narrower ranges")

// wideRange finds the end of a character range far beyond ASCII.
var wideRange = regexp.MustCompile(`-(\\x\{|[^\x00-\x{1fff}])`)

// pattern is the regular expression after matches.
type pattern struct {
	*regexp.Regexp
	size int
}

// patterns are the regular expressions of one formula.
type patterns struct {
	byNode map[ast.Node]*pattern
	size   int
}

// compilePatterns must run before expr's type check, which would compile a pattern of any size.
func compilePatterns(r *reporter, root ast.Node) *patterns {
	p := &patterns{byNode: map[ast.Node]*pattern{}}
	walk(root, func(n ast.Node) {
		test, ok := n.(*ast.BinaryNode)
		if !ok || test.Operator != "matches" {
			return
		}
		if text, ok := test.Right.(*ast.StringNode); ok {
			if err := p.add(text); err != nil {
				r.fail(text, "pattern", invalidPatternHelp(text.Value), "%v", err)
			}
		}
	})
	return p
}

// invalidPatternHelp returns the help for a generic name such as *.DLQ, which is no regular expression, or "".
func invalidPatternHelp(text string) string {
	if !strings.HasPrefix(text, "*") {
		return ""
	}
	return regexpHelp(text)
}

func (p *patterns) add(text *ast.StringNode) error {
	before := p.size
	if err := p.measure(text.Value); err != nil {
		return err
	}
	compiled, err := regexp.Compile(text.Value)
	p.byNode[text] = &pattern{compiled, p.size - before}
	return err
}

// measure refuses a pattern that is invalid, or would take too much time or memory.
func (p *patterns) measure(text string) error {
	if strings.Contains(text, "(?") { // with the flag i, the parser visits each character of a range
		p.size += maxPatternSize / 2 * len(wideRange.FindAllStringIndex(text, -1))
	}
	if p.size > maxPatternSize {
		return errPatternTooLarge
	}
	tree, err := syntax.Parse(text, syntax.Perl)
	if fault := new(*syntax.Error); errors.As(err, fault) && (*fault).Code == syntax.ErrInvalidRepeatSize {
		return errors.New("a count in { } may be at most 1000, even after nested counts are multiplied")
	} else if err != nil {
		return fmt.Errorf("%q is not a regular expression", text)
	}
	p.size += patternSize(tree)
	if p.size > maxPatternSize {
		return errPatternTooLarge
	}
	return nil
}

// patternSize estimates the instructions of a compiled pattern, in which x{1000} is a thousand copies of x.
// The parser limits the product of nested counts to 1000.
func patternSize(re *syntax.Regexp) int {
	switch re.Op {
	case syntax.OpLiteral:
		return len(re.Rune)
	case syntax.OpCharClass:
		return 1 + len(re.Rune)/8
	case syntax.OpRepeat:
		optional := max(re.Max-re.Min, 0)
		return max(re.Min+optional, 1)*patternSize(re.Sub[0]) + optional
	default:
	}
	size := 2
	for _, sub := range re.Sub {
		size += patternSize(sub)
	}
	return size
}
