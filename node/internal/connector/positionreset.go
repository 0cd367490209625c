package connector

import (
	"errors"
	"time"
)

// PositionResetKey is the entry of a channel's [Cursor] that holds a [PositionReset] as JSON.
const PositionResetKey = "reset"

// ErrPositionReset is the error of a source that does not read until its [PositionReset] is decided.
var ErrPositionReset = errors.New("the source's positions have restarted")

// PositionReset is a source's question: new messages have appeared behind its saved position. The source creates
// the entry, an operator sets Decision, and the source deletes the entry when it applies that.
type PositionReset struct {
	ID       string    `json:"id"`
	Found    time.Time `json:"found"`
	Table    string    `json:"table"`
	Saved    string    `json:"saved"`
	FellTo   string    `json:"fell_to,omitempty"` // the highest position before it rose; empty if there was none
	Decision string    `json:"decision,omitempty"`
}

// The values of [PositionReset.Decision].
const (
	ResumeFromStart = "start"
	ResumeFromSaved = "saved"
)
