// Package reject describes why a record is invalid. Any other error fails the attempt, and its channel or job retries it.
package reject

import (
	"errors"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/odb/message"
)

// Kind says what a rejection means beyond its record.
type Kind uint8

// The kinds.
const (
	Plain Kind = iota
	// Unrecoverable fails a job's run without a retry.
	Unrecoverable
	// HeldBack fails an input whose outdated records were not delivered.
	HeldBack
	// Unconfirmed is a request that may have had its effect. Later runs omit its record, so only a resend repeats it.
	Unconfirmed
	// NotSingle is a list or fields instead of a single value.
	NotSingle
	// ShapeChanged is a record that lacks the expected [Error.Fields].
	ShapeChanged
	// Incomplete is a mail or message that has reached some recipients, or may have. The node knows which, by
	// [Error.MessageID].
	Incomplete
)

// Reason is one sentence of the catalog. Declare it as a variable beside the code that detects it. Several reasons
// can share a code if their advice is the same.
type Reason struct {
	message.Template
	Kind Kind
	// Public is set if the sentence quotes another system. It is all that the caller of an integration with a reply gets.
	Public string
}

// ByRemote is the usual [Reason.Public].
const ByRemote = "a remote system has rejected the record"

// Content is a parameter that comes from a record or a response. The message settings can hide it.
type Content string

// Excerpt returns a value for a message: shortened, and in quotes.
func Excerpt(text string) Content {
	const maxUnits = 60
	if value.Prefix(text, maxUnits) != text { // The cut can split a character.
		text = value.JoinPairs(value.Prefix(value.SplitPairs(value.Prefix(text, maxUnits+1)), maxUnits)) + "…"
	}
	return Content(value.JSON(text))
}

// Error is a rejection. Use [errors.AsType] or [As] to find one.
type Error struct {
	Reason
	Fields    []string // of ShapeChanged
	MessageID string   // of Incomplete
	// Question is set if the record waits for an approval.
	Question *Question
	// Cause has further details for the part that catches the rejection.
	Cause error

	params []any
}

// Question asks a person to approve a record. Its text is the parameter message of its rejection.
type Question struct {
	ID      string `json:"id"`      // a digest of the check and the text
	Seconds int    `json:"seconds"` // until it expires
}

// New returns a rejection. Its arguments are pairs of a name and a parameter: a string, an int, a [Content], an *Error
// for its sentence, or a [Phrase].
func (r Reason) New(pairs ...any) *Error { return &Error{Reason: r, params: pairs} }

// Phrase is a parameter that consists of others, such as names between contents.
type Phrase []any

// As returns the rejection that an error is, or nil.
func As(err error) *Error {
	e, _ := errors.AsType[*Error](err)
	return e
}

// Is reports whether an error is a rejection.
func Is(err error) bool { return As(err) != nil }

// IsKind reports whether an error is a rejection of a kind.
func IsKind(err error, kind Kind) bool {
	e := As(err)
	return e != nil && e.Kind == kind
}

// WithFields sets the fields that a record lacks, and returns e.
func (e *Error) WithFields(fields ...string) *Error {
	e.Fields = fields
	return e
}

// Extended returns a copy whose sentence continues with a text. The pairs are its parameters, as for [Reason.New].
func (e *Error) Extended(text string, pairs ...any) *Error {
	extended := *e
	extended.Text, extended.params = e.Text+text, slices.Concat(e.params, pairs)
	return &extended
}

// Error returns the sentence without any content, so that it is safe in a log.
func (e *Error) Error() string { return e.Sentence(true) }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Cause }

// Sentence returns the English text. With confidential, an ellipsis replaces each [Content].
func (e *Error) Sentence(confidential bool) string {
	return message.Fill(e.Text, e.Params(confidential))
}

// PublicText returns its [Reason.Public], or else that of a rejection that it cites. It is empty if the sentence is public.
func (e *Error) PublicText() string {
	text := e.Public
	for _, param := range e.params {
		if cited, ok := param.(*Error); ok && text == "" {
			text = cited.PublicText()
		}
	}
	return text
}

// Params returns the parameters as texts, like [Error.Sentence].
func (e *Error) Params(confidential bool) map[string]string {
	params := make(map[string]string, len(e.params)/2)
	for i := 0; i+1 < len(e.params); i += 2 {
		params[value.AsString(e.params[i])] = Show(e.params[i+1], confidential)
	}
	return params
}

// Show returns the text of a parameter.
func Show(param any, confidential bool) string {
	switch param := param.(type) {
	case Content:
		if confidential {
			return "…"
		}
		return string(param)
	case *Error:
		return param.Sentence(confidential)
	case Phrase:
		var text strings.Builder
		for _, part := range param {
			text.WriteString(Show(part, confidential))
		}
		return text.String()
	}
	return value.String(value.From(param))
}

// Values lists the named values of an object, as in `id = "7" and line = 2`. Without names, it lists all.
func Values(values *value.Object, names ...string) (list Phrase) {
	if names == nil {
		names = values.Keys()
	}
	for i, name := range names {
		if i > 0 {
			list = append(list, " and ")
		}
		list = append(list, name+" = ", Content(value.Prefix(value.JSON(values.Get(name)), 100)))
	}
	return list
}
