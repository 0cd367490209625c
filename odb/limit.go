package odb

import (
	"encoding/json"
	"fmt"
	"strings"

	"signalbox.internal/odb/textfile"
)

// MaxDefinitions limits the definitions in one plan and in a cluster. A cluster that already
// has more keeps working, but cannot grow.
const MaxDefinitions = 150_000

var errTooManyDefinitions = fmt.Errorf("more than %d definitions, which is the limit for a cluster; remove some, or divide them among several clusters", MaxDefinitions)

// CheckCount returns an Invalid error if the input has more than [MaxDefinitions] definitions.
func CheckCount(definitions int) error {
	if definitions > MaxDefinitions {
		return &Error{Kind: Invalid, Err: fmt.Errorf("the input contains %w", errTooManyDefinitions)}
	}
	return nil
}

// CheckGrowth returns an Invalid error if changes would grow a cluster beyond [MaxDefinitions].
// Callers check this before [Definitions].Apply, whose result must be the same on replicas of
// every release.
func CheckGrowth(current *Snapshot, changes []Change) error {
	added := 0
	for _, c := range changes {
		switch c.Op {
		case Create:
			added++
		case Delete:
			added--
		case Update, Rename:
		}
	}
	return checkTotal(current, added)
}

func checkTotal(current *Snapshot, added int) error {
	if total := current.Len() + added; added > 0 && total > MaxDefinitions {
		return &Error{Kind: Invalid, Err: fmt.Errorf("the cluster would have %d definitions, but the limit is %d; delete unused definitions first", total, MaxDefinitions)}
	}
	return nil
}

// checkSize applies the limits to a plan before its specs are decoded.
func (in PlanInput) checkSize() error {
	if err := CheckCount(len(in.Documents)); err != nil || in.Current.Len()+len(in.Documents) <= MaxDefinitions {
		return err
	}
	added, kinds := 0, map[string]bool{}
	for _, doc := range in.Documents {
		kinds[doc.Kind] = true
		if _, exists := in.Current.Get(doc.Kind, CleanName(doc.Name)); !exists || in.Prune {
			added++
		}
	}
	for d := range in.Current.All() {
		if in.Prune && kinds[d.Kind] {
			added--
		}
	}
	return checkTotal(in.Current, added)
}

// CountDocuments counts the definitions in a file without parsing them. The result is too low
// for YAML lists that are indented or in flow style.
func CountDocuments(text string) int {
	if start := strings.TrimSpace(text); (strings.HasPrefix(start, "[") || strings.HasPrefix(start, "{")) && json.Valid([]byte(text)) {
		return countElements(start)
	}
	n := 0
	for part := range splitDocuments(textfile.Lines(text)) {
		n += part.count()
	}
	return n
}

// countElements counts the elements of a valid JSON array; any other value counts as one.
func countElements(text string) int {
	if text[0] != '[' {
		return 1
	}
	if strings.TrimSpace(text[1:len(text)-1]) == "" {
		return 0
	}
	n, depth, quoted := 1, 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case c == ',' && depth == 1:
			n++
		}
	}
	return n
}

// count returns the number of items if the document is a list, and otherwise 0 or 1.
func (p yamlPart) count() int {
	n := 0
	for line := range strings.Lines(p.text) {
		switch bare := strings.TrimSpace(line); {
		case bare == "" || bare[0] == '#' || bare[0] == '%':
		case strings.HasPrefix(line, "- "):
			n++
		case n == 0:
			return 1
		}
	}
	return n
}
