package xmlmap

import (
	"slices"
	"strings"
	"unicode/utf8"
)

type tokenKind byte

const (
	endToken tokenKind = iota
	numberToken
	textToken
	nameToken // a name with or without prefix, also * and prefix:*
	signToken // an operator or other sign; also and, or, div, mod
)

type token struct {
	kind tokenKind
	text string
}

// signs are those of several bytes first.
var signs = []string{"::", "//", "..", "!=", "<=", ">=", "(", ")", "[", "]", "@", ",", "|", "+", "-", "=", "<", ">", "/", ".", "*", "$"}

// tokensOf takes an expression apart; why is empty when that works.
func tokensOf(text string) (list []token, why string) {
	for {
		text = strings.TrimLeft(text, " \t\r\n")
		if text == "" {
			return list, ""
		}
		var size int
		var kind tokenKind
		switch c := text[0]; {
		case c == '"' || c == '\'':
			end := strings.IndexByte(text[1:], c)
			if end < 0 {
				return nil, "unterminated string"
			}
			list, text = append(list, token{textToken, text[1 : 1+end]}), text[end+2:]
			continue
		case isDigit(c) || c == '.' && len(text) > 1 && isDigit(text[1]):
			size, kind = numberSize(text), numberToken
		default:
			size, kind = nameSize(text), nameToken
		}
		if kind == nameToken && size == 0 {
			kind = signToken
			i := slices.IndexFunc(signs, func(s string) bool { return strings.HasPrefix(text, s) })
			if i < 0 {
				r, _ := utf8.DecodeRuneInString(text)
				return nil, "unexpected character " + string(r)
			}
			size = len(signs[i])
		}
		list, text = append(list, token{classify(kind, text[:size], list), text[:size]}), text[size:]
	}
}

// classify tells names from operators: XPath lets the token before decide.
func classify(kind tokenKind, text string, before []token) tokenKind {
	operand := false // one has just ended
	if len(before) > 0 {
		last := before[len(before)-1]
		operand = last.kind != signToken || slices.Contains([]string{")", "]", ".", ".."}, last.text)
	}
	switch text {
	case "*":
		if !operand {
			return nameToken
		}
	case "and", "or", "div", "mod":
		if operand {
			return signToken
		}
	}
	return kind
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func numberSize(text string) int {
	digits := func(from int) int {
		for from < len(text) && isDigit(text[from]) {
			from++
		}
		return from
	}
	size := digits(0)
	if size < len(text) && text[size] == '.' {
		size = digits(size + 1)
	}
	return size
}

// nameSize is the length of the name at the start of text; 0 when there is none.
func nameSize(text string) int {
	size := plainSize(text)
	rest := text[size:]
	if size == 0 || !strings.HasPrefix(rest, ":") || strings.HasPrefix(rest, "::") {
		return size
	}
	if strings.HasPrefix(rest, ":*") {
		return size + 2
	}
	if local := plainSize(rest[1:]); local > 0 {
		return size + 1 + local
	}
	return size
}

// plainSize is the length of the name without a colon at the start of text.
func plainSize(text string) int {
	for i, r := range text {
		if !isNameStart(r) && (i == 0 || !isNameRest(r)) {
			return i
		}
	}
	return len(text)
}
