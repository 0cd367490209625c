package convert

import (
	"fmt"
	"strings"
)

// Rejection is the reason why a record is invalid. The SDK joins its parts.
type Rejection []part

// part is a piece of a reason.
type part struct {
	text string
	role role
}

// role states how the SDK shows a part. It hides the record's content if the message settings require that.
type role string

const (
	wording role = "wording"
	content role = "content"
	excerpt role = "excerpt" // content that is shortened and quoted
)

// Error implements error, without the record's content.
func (r Rejection) Error() string {
	var reason strings.Builder
	for _, p := range r {
		if p.role == wording {
			reason.WriteString(p.text)
		} else {
			reason.WriteString("…")
		}
	}
	return reason.String()
}

// unconvertible is why a value cannot be converted. The converter adds the value.
type unconvertible string

// Error implements error.
func (u unconvertible) Error() string { return string(u) }

func unconvertiblef(format string, args ...any) error {
	return unconvertible(fmt.Sprintf(format, args...))
}

// SyntaxError reports an operand that was not converted first, which only edited code can cause.
type SyntaxError struct{}

// Error implements error.
func (SyntaxError) Error() string {
	return "an operand is not a number in plain notation; convert it with toDecimal first"
}
