package formula

import (
	"unicode"
)

// TokenKind classifies the tokens of a formula.
type TokenKind uint8

// The kinds of tokens.
const (
	TokenSpace TokenKind = iota // also comments
	TokenWord
	TokenNumber // including any letters that follow directly
	TokenString
	TokenOperator
)

// Token is a word, number, text, operator or stretch of white space in a formula.
type Token struct {
	Kind TokenKind
	Text string
	From int // in characters
	To   int
}

// Scan splits a formula into tokens that together cover the whole text. It accepts any
// input. expr's parser is not enough, because it stops at the first error and does not recognize =
// or AND.
func Scan(src string) []Token {
	var out []Token
	runes := []rune(src)
	for i := 0; i < len(runes); {
		kind, end := TokenOperator, 0
		switch r := runes[i]; {
		case unicode.IsSpace(r):
			kind, end = TokenSpace, skipWhile(runes, i, unicode.IsSpace)
		case r == '/' && i+1 < len(runes) && (runes[i+1] == '/' || runes[i+1] == '*'):
			kind, end = TokenSpace, commentEnd(runes, i)
		case r == '"' || r == '\'' || r == '`':
			kind, end = TokenString, stringEnd(runes, i)
		case (r == '$' || r == '&') && i+1 < len(runes) && runes[i+1] == '{':
			end = i + 2
		case unicode.IsDigit(r):
			kind, end = TokenNumber, numberEnd(runes, i)
		case isWordChar(r):
			kind, end = TokenWord, skipWhile(runes, i, isWordChar)
		default:
			end = operatorEnd(runes, i)
		}
		out = append(out, Token{kind, string(runes[i:end]), i, end})
		i = end
	}
	return out
}

func isWordChar(r rune) bool {
	return r == '_' || r == '$' || unicode.IsLetter(r) || unicode.IsDigit(r)
}

// numberEnd returns the end of a number, which is before the dots of a range such as 1..5.
func numberEnd(runes []rune, i int) int {
	isDecimal := true
	for ; i < len(runes); i++ {
		r := runes[i]
		isPoint := r == '.' && operatorEnd(runes, i) == i+1
		isExponentSign := (r == '-' || r == '+') && isDecimal && unicode.ToLower(runes[i-1]) == 'e'
		if !isWordChar(r) && !isPoint && !isExponentSign {
			break
		}
		isDecimal = isDecimal && unicode.ToLower(r) != 'x'
	}
	return i
}

func skipWhile(runes []rune, i int, ok func(rune) bool) int {
	for i < len(runes) && ok(runes[i]) {
		i++
	}
	return i
}

func commentEnd(runes []rune, i int) int {
	if runes[i+1] == '/' {
		return skipWhile(runes, i, func(r rune) bool { return r != '\n' })
	}
	for j := i + 2; j+1 < len(runes); j++ {
		if runes[j] == '*' && runes[j+1] == '/' {
			return j + 2
		}
	}
	return len(runes)
}

func stringEnd(runes []rune, i int) int {
	quote := runes[i]
	for j := i + 1; j < len(runes); j++ {
		if runes[j] == '\\' && quote != '`' {
			j++
		} else if runes[j] == quote {
			return j + 1
		}
	}
	return len(runes)
}

func operatorEnd(runes []rune, i int) int {
	if i+1 < len(runes) {
		switch string(runes[i : i+2]) {
		case "==", "!=", "<=", ">=", "=<", "=>", "<>", "&&", "||", "**", "..", "?.", "??":
			return i + 2
		}
	}
	return i + 1
}
