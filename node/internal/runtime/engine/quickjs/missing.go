package quickjs

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/engine"
)

// noLocales says what the engine does in place of ECMA-402, which it has not, and what to
// use.
const noLocales = "the engine does not support locales or time zones"

// missingOf finds where a bundle's code counts on locales: the engine has no Intl, and
// functions such as toLocaleString ignore their arguments. Neither shows before a call.
func missingOf(code string, places *mapper) []Message {
	if !strings.Contains(code, "Intl") && !strings.Contains(code, "toLocale") && !strings.Contains(code, "localeCompare") {
		return nil
	}
	u := &uses{tokens: tokensOf(code)}
	own := slices.ContainsFunc(u.tokens, func(t token) bool { return t.kind == tokenName && t.text == "Intl" }) && u.declaresIntl()
	var out []Message
	for i, t := range u.tokens {
		text := u.missing(i, own)
		if text == "" {
			continue
		}
		m, _ := places.at(t.line, t.col)
		m.Text = text
		out = append(out, m)
	}
	return out[:min(len(out), engine.MaxMessages)]
}

// declaresIntl reports whether the package has something of its own by the name of Intl.
func (u *uses) declaresIntl() bool {
	for i := range u.tokens {
		if u.is(i, "Intl") && u.isDeclared(i) {
			return true
		}
	}
	return false
}

// isDeclared reports whether the name at i is declared there.
func (u *uses) isDeclared(i int) bool {
	return u.is(i-1, "var") || u.is(i-1, "let") || u.is(i-1, "const") || u.is(i-1, "class") || u.is(i-1, "function")
}

// needsGlobal reports whether the name at i fails when there is no global of that name:
// typeof may ask for any, and a key or another object's member is none.
func (u *uses) needsGlobal(i int) bool {
	return !u.is(i-1, "typeof") && !u.is(i+1, ":") && (!u.is(i-1, ".") || u.is(i-2, "globalThis"))
}

// missing says what is wrong with the name at i; empty when nothing is.
func (u *uses) missing(i int, ownIntl bool) string {
	name, ok := u.name(i)
	if !ok {
		return ""
	}
	member := u.is(i-1, ".")
	switch name {
	case "Intl":
		if !ownIntl && u.needsGlobal(i) {
			return "Intl is not available: " + noLocales + "; use decimal.format and date.format from @signalbox/sdk"
		}
	case "toLocaleString", "toLocaleDateString", "toLocaleTimeString":
		if member && u.arguments(i+1) > 0 {
			return name + " ignores its arguments: " + noLocales + "; use decimal.format for numbers and date.format for dates"
		}
	case "toLocaleUpperCase", "toLocaleLowerCase":
		if member && u.arguments(i+1) > 0 {
			return name + " ignores its argument: " + noLocales
		}
	case "localeCompare":
		if member && u.arguments(i+1) > 1 {
			return name + " compares character codes and ignores all but its first argument: " + noLocales
		}
	}
	return ""
}

// arguments counts the arguments of the call whose bracket is at i.
func (u *uses) arguments(i int) int {
	if !u.is(i, "(") || u.is(i+1, ")") {
		return 0
	}
	n, depth := 1, 0
	for ; i < len(u.tokens); i++ {
		if u.tokens[i].kind != tokenOther {
			continue
		}
		switch u.tokens[i].text {
		case "(", "[", "{":
			depth++
		case ")", "]", "}":
			if depth--; depth == 0 {
				return n
			}
		case ",":
			if depth == 1 {
				n++
			}
		}
	}
	return n
}
