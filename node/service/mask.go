package service

import (
	"encoding/json"
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// Masker hides the values of secrets. It must be safe for concurrent use.
type Masker interface {
	// Mask returns text with each secret replaced.
	Mask(text string) string
}

// Package returns the package of the code that runs the call, or "" if the call was not made.
func (c *Call) Package() string {
	if c.table == nil {
		return ""
	}
	if e, ok := c.table.services[c.Service]; ok {
		return e.module.Package()
	}
	return ""
}

// Mask returns text without the values of secrets, for a record of the call that users can read.
func (c *Call) Mask(text string) string {
	if c.inv == nil || c.inv.masker == nil {
		return text
	}
	return c.inv.masker.Mask(text)
}

// Rejection returns the [Error.Rejection] of [Call.Failure] without the values of secrets, or nil. c can be nil.
func (c *Call) Rejection() *base.Rejection {
	if c == nil || c.failure == nil {
		return nil
	}
	return c.failure.Rejection.Map(c.Mask)
}

// MaskError returns a copy of e without the values of secrets. Its code and its chain of causes
// are retained, because they decide about retries.
func (c *Call) MaskError(e *Error) *Error {
	out := *e
	out.Message, out.Stack, out.Details = c.Mask(e.Message), c.Mask(e.Stack), c.maskDetails(e.Details)
	out.Public, out.Diagnosis = c.Mask(e.Public), e.Diagnosis.Map(c.Mask)
	if e.Cause != nil {
		if text := c.Mask(e.Cause.Error()); text != e.Cause.Error() {
			out.Cause = &maskedError{text, e.Cause}
		}
	}
	return &out
}

func (c *Call) maskDetails(details any) any {
	if details == nil {
		return nil
	}
	text, err := json.Marshal(details)
	masked := c.Mask(string(text))
	if err != nil || masked == string(text) {
		return details
	}
	if faults, ok := details.(odb.Faults); ok {
		faults = slices.Clone(faults)
		for i, f := range faults {
			faults[i].Pointer, faults[i].Message = c.Mask(f.Pointer), c.Mask(f.Message)
		}
		return faults
	}
	var fields map[string]any
	if json.Unmarshal([]byte(masked), &fields) != nil {
		fields = map[string]any{"masked": masked}
	}
	original := detailsOf(&Error{Details: details}) // masking must not make a write look safe to repeat
	if original.Outcome == "unknown" {
		fields["outcome"] = original.Outcome
	}
	if sent, ok := original.Sent.(bool); ok {
		fields["sent"] = sent
	}
	return fields
}

// maskedError replaces the text of an error.
type maskedError struct {
	text  string
	cause error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.cause }

// MarkConfidential prevents the errors and spans of the call's outgoing operations from quoting
// its data. Nested calls are not affected.
func (c *Call) MarkConfidential() { c.confidential.Store(true) }

// Confidential reports whether [Call.MarkConfidential] was called.
func (c *Call) Confidential() bool { return c.confidential.Load() }
