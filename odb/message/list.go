package message

import "strings"

// List is a sequence of messages. A response has it as notices, in addition to the warnings' plain texts.
type List []Notice

// Add appends a message, unless it is nil.
func (l *List) Add(n *Notice) {
	if n != nil {
		*l = append(*l, *n)
	}
}

// Texts returns the English texts, or nil for an empty list.
func (l List) Texts() (texts []string) {
	for _, n := range l {
		texts = append(texts, n.Text)
	}
	return texts
}

// Join returns the English texts as one.
func (l List) Join(separator string) string { return strings.Join(l.Texts(), separator) }

// Map returns a copy whose texts and parameters have passed through a function, such as one that masks secrets.
func (l List) Map(change func(string) string) (changed List) {
	for _, n := range l {
		changed = append(changed, Notice{Text: change(n.Text), Cause: n.Cause.Map(change)})
	}
	return changed
}
