package mailoutcome

import (
	"context"

	"signalbox.internal/node/service"
)

// HL7Receiver is the only recipient of an HL7 message.
const HL7Receiver = "receiver"

// HL7Tracker is the part of a [service.Tracker] that records the HL7 messages of integrations like mails.
type HL7Tracker interface {
	// RecordHL7 is [Tracker.RecordMail] for a message. It returns nil unless the integration has requested a record.
	RecordHL7(ctx context.Context, c *service.Call, connection string, subject func() string) (Record, error)
	// IsHL7Target reports whether the call has started an integration's HL7 target.
	IsHL7Target(c *service.Call) bool
}

// UnknownHL7 is [Unknown] for an HL7 message.
func UnknownHL7(connection string) *service.Error {
	e := Unknown(connection)
	e.Message = connection + ": " + unacknowledged + "; check there, then settle or release the unknown outcome"
	return e
}
