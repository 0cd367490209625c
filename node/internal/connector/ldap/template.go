package ldap

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
)

// maxFilterDepth is how deeply the parentheses of a filter may be nested.
const maxFilterDepth = 32

// maxTemplate is the length of the longest filter or DN, after its parameters are inserted.
const maxTemplate = 256 << 10

// wildcards matches what an empty value leaves of *:name*. With "**", a filter matches nothing.
var wildcards = regexp.MustCompile(`\*{2,}`)

// binder inserts the values of :name parameters into filters and DNs.
type binder struct {
	params map[string]connector.Value
	used   map[string]bool
}

func newBinder(params map[string]connector.Value) *binder {
	return &binder{params: params, used: map[string]bool{}}
}

// filter returns a valid filter. Only assertion values can have parameters, so the colons of an
// extensible match are never one. A parameter after a further "=" is part of a DN, as in
// (member=uid=:uid,dc=example), and is escaped for both.
func (b *binder) filter(template string) (string, error) {
	if template = strings.TrimSpace(template); template != "" && template[0] != '(' {
		template = "(" + template + ")"
	}
	depth, equals := 0, 0
	filter, err := b.expand(template, func(c byte) (bool, error) {
		switch c {
		case '(':
			depth, equals = depth+1, 0
		case ')':
			depth, equals = depth-1, 0
		case '=':
			equals++
		}
		if depth > maxFilterDepth {
			return false, fmt.Errorf("it is nested more than %d levels deep", maxFilterDepth)
		}
		return equals > 0, nil
	}, func(value string) (string, error) {
		if equals < 2 {
			return goldap.EscapeFilter(value), nil
		}
		value, err := escapeDN(value)
		return goldap.EscapeFilter(value), err
	})
	if err == nil {
		filter = wildcards.ReplaceAllString(filter, "*")
		_, err = goldap.CompileFilter(filter)
		if e, ok := errors.AsType[*goldap.Error](err); ok {
			err = errors.New(strings.TrimPrefix(e.Err.Error(), "ldap: "))
		}
	}
	if err != nil {
		return "", fmt.Errorf("the filter is invalid: %w", err)
	}
	return filter, nil
}

// dn returns a DN. Without params it is unchanged, so that any DN from a search can be used.
func (b *binder) dn(field, template string) (string, error) {
	if len(b.params) == 0 {
		return template, nil
	}
	dn, err := b.expand(template, func(byte) (bool, error) { return true, nil }, escapeDN)
	if err != nil {
		return "", fmt.Errorf("%s is invalid: %w", field, err)
	}
	return dn, nil
}

func escapeDN(value string) (string, error) {
	if value == "" || !utf8.ValidString(value) {
		return "", errors.New("a value in a DN must be text and not empty")
	}
	return goldap.EscapeDN(value), nil
}

// expand replaces each parameter: a colon that does not follow a letter or digit, and a name.
// see receives every other byte and reports whether parameters can follow it.
func (b *binder) expand(template string, see func(c byte) (bool, error), escape func(string) (string, error)) (string, error) {
	var out strings.Builder
	possible := true
	for i := 0; i < len(template); {
		end := i + 1
		if possible && template[i] == ':' && (i == 0 || !isNamePart(template[i-1])) {
			for end < len(template) && isNamePart(template[end]) {
				end++
			}
		}
		var err error
		if name := template[i+1 : end]; name == "" || name[0] <= '9' {
			out.WriteString(template[i:end])
			possible, err = see(template[i])
		} else {
			err = b.insert(&out, name, escape)
		}
		if err != nil {
			return "", err
		}
		i = end
		if out.Len() > maxTemplate {
			return "", fmt.Errorf("it is longer than %d KiB", maxTemplate>>10)
		}
	}
	return out.String(), nil
}

func (b *binder) insert(out *strings.Builder, name string, escape func(string) (string, error)) error {
	value, ok := b.params[name]
	if !ok {
		return fmt.Errorf(`params has no value for :%.100s; write a literal colon as \3a`, name)
	}
	text, err := escape(string(value))
	if err != nil {
		return fmt.Errorf("the parameter :%s: %w", name, err)
	}
	b.used[name] = true
	out.WriteString(text)
	return nil
}

// unused reports a parameter that no template contains.
func (b *binder) unused() error {
	for _, name := range slices.Sorted(maps.Keys(b.params)) {
		if !b.used[name] {
			return fmt.Errorf("the parameter %.100q is not used; write :%.100[1]s where its value belongs", name)
		}
	}
	return nil
}

func isNamePart(c byte) bool {
	return c == '_' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}
