package situations

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
)

// maxPatternSize bounds the regular expressions of one formula; see patternSize.
const maxPatternSize = 20_000

var errPatternTooLarge = errors.New("the regular expressions of this formula are too large; use smaller counts in { } and narrower ranges")

// wideRange finds the end of a character range far beyond ASCII.
var wideRange = regexp.MustCompile(`-(\\x\{|[^\x00-\x{1fff}])`)

// compileRegexp compiles a pattern, unless that would take too much time or memory.
func (c *compiler) compileRegexp(pattern string) (*regexp.Regexp, error) {
	if strings.Contains(pattern, "(?") { // with the flag i, the parser visits each character of a range
		c.patternSize += maxPatternSize / 2 * len(wideRange.FindAllStringIndex(pattern, -1))
	}
	if c.patternSize > maxPatternSize {
		return nil, errPatternTooLarge
	}
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if fault := new(*syntax.Error); errors.As(err, fault) && (*fault).Code == syntax.ErrInvalidRepeatSize {
		return nil, errors.New("the counts in { } are at most 1000, also when nested counts are multiplied")
	} else if err != nil {
		return nil, fmt.Errorf("%q is not a regular expression", pattern)
	}
	if c.patternSize += patternSize(tree); c.patternSize > maxPatternSize {
		return nil, errPatternTooLarge
	}
	return regexp.Compile(pattern)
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
