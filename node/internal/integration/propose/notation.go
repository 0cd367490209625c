package propose

import (
	"cmp"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/payload/notation"
)

// column holds the texts of a field with numbers or dates.
type column struct {
	field int // its index in the sample
	texts []string
}

// findNotation returns the notation that most values of some columns prove, and whether their meaning stays open.
// If the columns disagree, those that differ from the source get their own notation.
func (s *Sample) findNotation(columns []column, configured string, proven func([]string) string, ambiguous *regexp.Regexp) (found string, open bool) {
	var all []string
	notations := map[string]bool{}
	for _, c := range columns {
		all = append(all, c.texts...)
		notations[proven(c.texts)] = true
	}
	delete(notations, "")
	disagree := len(notations) > 1
	found = proven(all)
	shared := cmp.Or(configured, found)
	for _, c := range columns {
		own := proven(c.texts)
		field := &s.Fields[c.field]
		switch {
		case disagree && own != "" && c.contradicts(shared):
			field.Read = own
			s.Deviating = append(s.Deviating, field.Path)
		case shared == "":
			open = open || slices.ContainsFunc(c.texts, ambiguous.MatchString)
		case disagree && own == "" && c.has(notation.Ambiguous, shared) && !c.has(notation.Configured, shared):
			s.Undecided = append(s.Undecided, field.Path)
		}
	}
	return found, open
}

// contradicts reports whether a column cannot be read with a notation, which may be empty.
func (c column) contradicts(read string) bool {
	hasInvalid := c.has(notation.Other, read) || c.has(notation.Respelled, read)
	return read == "" || hasInvalid && !c.has(notation.Configured, read)
}

func (c column) has(evidence notation.Evidence, read string) bool {
	classify := notation.ClassifierOf(read)
	return classify != nil && slices.ContainsFunc(c.texts, func(text string) bool { return classify(text) == evidence })
}
