// Package message is the type of everything that the product says to a person: errors, warnings and findings.
// A message has a stable code, parameters and an English sentence. Clients branch on the code, and translate by it.
package message

import (
	"errors"
	"strings"
)

// Cause is a stable code with its parameters. It accompanies an English text, so that programs need not
// parse that text and pages can translate it. A client shows the text if the cause is absent or unknown.
type Cause struct {
	Code   string            `json:"code" jsonschema:"stable; later releases add others"`
	Params map[string]string `json:"params,omitempty" jsonschema:"they depend on the code; times are in RFC 3339 format"`
}

// NewCause returns a cause with parameters that are given as pairs of name and value. It omits empty values.
func NewCause(code string, pairs ...string) *Cause {
	c := &Cause{Code: code}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] == "" {
			continue
		}
		if c.Params == nil {
			c.Params = map[string]string{}
		}
		c.Params[pairs[i]] = pairs[i+1]
	}
	return c
}

// Is reports whether c has a code. c can be nil.
func (c *Cause) Is(code string) bool { return c != nil && c.Code == code }

// Notice is an English text with its cause. As an error, it passes the cause to the code that reports it.
type Notice struct {
	Text  string `json:"text"`
	Cause *Cause `json:"cause,omitempty"`
}

// Error implements error.
func (n *Notice) Error() string { return n.Text }

// CauseOf returns the cause of the first [Notice] that err wraps, or nil.
func CauseOf(err error) *Cause {
	if n, ok := errors.AsType[*Notice](err); ok {
		return n.Cause
	}
	return nil
}

// Template is one sentence of the catalog. Declare it as a variable beside the code that reports it, and add its
// German text to a file in frontend/src/text/messages. Both fields must be constants.
type Template struct {
	Code string // stable, in snake case
	Text string // English, with {name} for each parameter
}

// New returns the message for parameters that are given as pairs of name and value.
func (t Template) New(pairs ...string) *Notice {
	params := make(map[string]string, len(pairs)/2)
	for i := 0; i+1 < len(pairs); i += 2 {
		params[pairs[i]] = pairs[i+1]
	}
	return &Notice{Text: Fill(t.Text, params), Cause: NewCause(t.Code, pairs...)}
}

// Fill replaces each {name} in a text with its parameter.
func Fill(text string, params map[string]string) string {
	placeholders := make([]string, 0, 2*len(params))
	for name, value := range params {
		placeholders = append(placeholders, "{"+name+"}", value)
	}
	return strings.NewReplacer(placeholders...).Replace(text)
}
