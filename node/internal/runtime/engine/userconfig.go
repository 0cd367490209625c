package engine

import (
	"regexp"
	"strings"

	"signalbox.internal/odb"
)

var (
	// iniLineBreak matches what Python's str.splitlines does.
	iniLineBreak = regexp.MustCompile(`\r\n|[\n\r\v\f\x1c-\x1e\x{85}\x{2028}\x{2029}]`)
	iniSection   = regexp.MustCompile(`^(\[+)([^\[\]]+)\]+[\s\pZ]*(?:#.*)?$`)
)

// CheckUserConfig returns the first syntax error of an INI file, without quoting its text. It accepts
// the grammar of _entries in the Python SDK's zato/config.py.
func CheckUserConfig(text string) error {
	fault := func(index int, reason string) error {
		var f odb.Faults
		f.Add("/content", "line %d: %s", index+1, reason)
		return f.Err("check", "user config")
	}
	type section map[string]section // a key with a value maps to nil
	path, lines := []section{{}}, iniLineBreak.Split(text, -1)
	for i := 0; i < len(lines); i++ {
		line := strings.TrimSpace(lines[i])
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		if m := iniSection.FindStringSubmatch(line); m != nil {
			depth, name := len(m[1]), strings.Trim(m[2], " \t\"'")
			if depth > len(path) {
				return fault(i, "the section has no parent section")
			}
			inner, exists := path[depth-1][name]
			if !exists {
				inner = section{}
			} else if inner == nil {
				return fault(i, "the section has the name of a value")
			}
			path[depth-1][name] = inner
			path = append(path[:depth], inner)
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		if !ok {
			return fault(i, "expected [section] or key = value")
		}
		path[len(path)-1][strings.Trim(strings.TrimSpace(key), `"'`)] = nil
		if value = strings.TrimSpace(value); strings.HasPrefix(value, `"""`) || strings.HasPrefix(value, "'''") {
			for start, rest := i, value[3:]; !strings.Contains(rest, value[:3]); rest = lines[i] {
				if i++; i == len(lines) {
					return fault(start, "the triple quote is not closed")
				}
			}
		}
	}
	return nil
}
