package convert

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// CallJSON calls a function with a JSON array of arguments: null, a string, or a list with the text of a literal. It
// returns an object that is empty for Undefined, or has one of the fields value, rejection and syntax. Unlike
// encoding/json, it retains unpaired surrogates.
func (f Function) CallJSON(list string) (string, error) {
	var args Arguments
	for _, arg := range gjson.Parse(list).ForEach {
		switch {
		case arg.IsArray():
			args = append(args, Value{Literal, arg.Get("0").Str})
		case arg.Type == gjson.String:
			args = append(args, text(unquote(arg.Raw)))
		default:
			args = append(args, Value{})
		}
	}
	result, err := f(args)
	if rejection, ok := errors.AsType[Rejection](err); ok {
		return `{"rejection":` + rejection.json() + `}`, nil
	}
	if syntax, ok := errors.AsType[SyntaxError](err); ok {
		return `{"syntax":` + quote(syntax.Error()) + `}`, nil
	}
	return result.json(), err
}

func (v Value) json() string {
	switch v.Kind {
	case Null:
		return `{"value":null}`
	case Text:
		return `{"value":` + quote(v.Text) + `}`
	case Literal:
		return `{"value":` + v.Text + `}`
	default:
		return `{}`
	}
}

// json returns a list with the role and the text of each part.
func (r Rejection) json() string {
	parts := make([]string, len(r))
	for i, p := range r {
		parts[i] = `["` + string(p.role) + `",` + quote(p.text) + `]`
	}
	return "[" + strings.Join(parts, ",") + "]"
}

// quote returns a JSON string in ASCII.
func quote(s string) string {
	out := []byte{'"'}
	for _, unit := range codeUnits(s) {
		if unit < ' ' || unit > '~' || unit == '"' || unit == '\\' {
			out = fmt.Appendf(out, `\u%04x`, unit)
		} else {
			out = append(out, byte(unit))
		}
	}
	return string(append(out, '"'))
}

// unquote reads a string that JSON.stringify has written.
func unquote(quoted string) string {
	rest := strings.TrimSuffix(quoted[1:], `"`)
	var units []uint16
	for rest != "" {
		literal, escape, _ := strings.Cut(rest, `\`)
		units = append(units, codeUnits(literal)...)
		if escape == "" {
			break
		}
		unit, length := unescape(escape)
		units, rest = append(units, unit), escape[length:]
	}
	return fromCodeUnits(units)
}

// unescape reads what follows a backslash, and returns how many bytes it has used.
func unescape(escape string) (unit uint16, length int) {
	if escape[0] == 'u' && len(escape) >= 5 {
		if code, err := strconv.ParseUint(escape[1:5], 16, 16); err == nil {
			return uint16(code), 5
		}
	}
	if i := strings.IndexByte("bfnrt", escape[0]); i >= 0 {
		return uint16("\b\f\n\r\t"[i]), 1
	}
	return uint16(escape[0]), 1
}
