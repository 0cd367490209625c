// Package mailoutcome is the contract between connectors and the record of who has received a mail or an HL7 message.
// It stores nothing itself; package mails implements it.
package mailoutcome

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/service"
)

// Mail describes a mail that is about to be sent.
type Mail struct {
	Connection string
	Key        string // of its record, from an integration's target; without one, its content identifies it
	Subject    string
	Recipients []string
	Digest     func() string // of its content; it reads the attachments, and is not called if there is a key
	HL7        bool          // it is an HL7 message
}

// Tracker is the part of a [service.Tracker] that records mails.
type Tracker interface {
	// RecordMail returns the record of a mail, or nil if it gets none. It fails while the outcome of an
	// earlier attempt is unknown.
	RecordMail(ctx context.Context, c *service.Call, m Mail) (Record, error)
}

// Record follows the transactions of one mail. It is not safe for concurrent use.
type Record interface {
	// Has reports whether the server has accepted the mail for a recipient, in any attempt.
	Has(recipient string) bool
	// Begin must precede the final dot, which must not be sent after an error.
	Begin(ctx context.Context, t Transaction) (end func(service.WriteOutcome), err error)
	// Fail reports that the service gets an error. If its call then sends an identical mail, that continues this
	// record. The caller must not use the record afterwards.
	Fail()
}

// Transaction is the submission of a mail to some of its recipients.
type Transaction struct {
	Recipients []string
	Wait       time.Duration // the longest time until its outcome is reported
}

// The reasons in the errors of unknown outcomes. Rejected records have only this text, so it must not change.
const (
	unconfirmed    = "the server did not confirm the mail, so it may have been sent"
	unacknowledged = "the receiver did not acknowledge the message, so it may have it"

	// MayRepeat is the reason of a mail that resembles a settled one.
	MayRepeat = "the mail was held back, because it may be the settled one with other content; settle it if it is the same mail, and release it to send it"
)

// Unknown returns the error of a mail whose unknown outcome is recorded. Its status forbids a retry.
func Unknown(connection string) *service.Error {
	e := service.Errorf(http.StatusFailedDependency, service.CodeOutgoing,
		"%s: %s; check whether it has arrived, then settle or release the unknown outcome", connection, unconfirmed)
	e.Details = map[string]any{"connection": connection, "sent": true, "outcome": "unknown"}
	return e
}
