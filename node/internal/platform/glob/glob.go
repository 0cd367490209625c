// Package glob matches file names against the patterns that users write.
package glob

import (
	"errors"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// maxAlternatives bounds the expansion of lists and braces.
const maxAlternatives = 1000

// Pattern matches names regardless of case and Unicode normalization.
type Pattern []string

// Compile reads a pattern of [path.Match] that may also be a list (*.csv,*.xml or *.csv;*.xml)
// or contain alternatives (*.{csv,xml}). Because these characters occur in names too, the
// pattern also matches literally, and it is a list only if every part has a wildcard or a dot.
func Compile(pattern string) (Pattern, error) {
	pattern = strings.ToLower(pattern)
	if _, err := path.Match(pattern, ""); err != nil {
		return nil, err
	}
	all, pending := Pattern{pattern, norm.NFC.String(pattern)}, list(norm.NFC.String(pattern))
	for len(pending) > 0 {
		if len(all)+len(pending) > maxAlternatives {
			return nil, errors.New("the pattern has more than 1,000 alternatives")
		}
		next := pending[0]
		pending = pending[1:]
		if expanded := expand(next); expanded != nil {
			pending = append(pending, expanded...)
		} else if !slices.Contains(all, next) {
			all = append(all, next)
		}
	}
	return slices.Compact(all), nil
}

// Match reports whether the name matches any alternative.
func (p Pattern) Match(name string) bool {
	name = strings.ToLower(name)
	composed := norm.NFC.String(name)
	return slices.ContainsFunc(p, func(one string) bool {
		ok, _ := path.Match(one, composed) // a malformed alternative matches nothing
		if !ok && composed != name {
			ok, _ = path.Match(one, name)
		}
		return ok
	})
}

// MatchPath reports whether a slash-separated path or its last element matches.
func (p Pattern) MatchPath(name string) bool { return p.Match(name) || p.Match(path.Base(name)) }

// split cuts text at the separators that are not escaped and not inside brackets or braces.
func split(text, separators string) (parts []string) {
	from, braces, class := 0, 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case class:
			class = c != ']'
		case c == '[':
			class = true
		case c == '{':
			braces++
		case c == '}' && braces > 0:
			braces--
		case braces == 0 && strings.IndexByte(separators, c) >= 0:
			parts, from = append(parts, text[from:i]), i+1
		}
	}
	return append(parts, text[from:])
}

func list(pattern string) (parts []string) {
	for _, part := range split(pattern, ",;") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		if !strings.ContainsAny(part, "*?.") {
			return []string{pattern}
		}
		parts = append(parts, part)
	}
	return parts
}

// expand replaces the first innermost braces that hold alternatives; nil if there are none.
func expand(pattern string) (all []string) {
	start := -1
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '{':
			start = i
		case c == '}' && start >= 0:
			if parts := split(pattern[start+1:i], ","); len(parts) > 1 {
				for _, part := range parts {
					all = append(all, pattern[:start]+strings.TrimSpace(part)+pattern[i+1:])
				}
				return all
			}
			start = -1
		}
	}
	return nil
}
