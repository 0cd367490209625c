package message

import (
	"fmt"
	"strings"
)

// Of returns the text of an error with its cause, if it has one. err must not be nil.
func Of(err error) *Notice { return &Notice{Text: err.Error(), Cause: CauseOf(err)} }

// Extended returns a copy whose English text continues. The addition is no part of the cause, so a translation lacks
// it. Use it to quote an input, which can be a secret, or to advise a command.
func (n *Notice) Extended(format string, args ...any) *Notice {
	return &Notice{Text: n.Text + fmt.Sprintf(format, args...), Cause: n.Cause}
}

// Map returns a copy whose parameters have passed through a function, such as one that masks secrets. c can be nil.
func (c *Cause) Map(change func(string) string) *Cause {
	if c == nil {
		return nil
	}
	pairs := make([]string, 0, 2*len(c.Params))
	for name, value := range c.Params {
		pairs = append(pairs, name, change(value))
	}
	return NewCause(c.Code, pairs...)
}

// With returns a copy that has further parameters, given as for [NewCause]. c can be nil.
func (c *Cause) With(pairs ...string) *Cause {
	if c == nil {
		return nil
	}
	var own []string
	for name, value := range c.Params {
		own = append(own, name, value)
	}
	return NewCause(c.Code, append(own, pairs...)...)
}

// Names joins names for a parameter, without words of any language. An ellipsis replaces those beyond the limit.
func Names(names []string, limit int) string {
	if len(names) > limit {
		return strings.Join(names[:limit], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}

// Listing is like [Template.New] for a sentence whose only parameter is a list of names. The English text counts those
// beyond the limit.
func (t Template) Listing(param string, names []string, limit int) *Notice {
	text := Fill(t.Text, map[string]string{param: Enumerate(names, limit)})
	return &Notice{Text: text, Cause: NewCause(t.Code, param, Names(names, limit))}
}

// Enumerate joins names for an English text, and counts those beyond the limit.
func Enumerate(names []string, limit int) string {
	if len(names) > limit {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
	}
	return strings.Join(names, ", ")
}
