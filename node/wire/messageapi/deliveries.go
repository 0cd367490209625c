package messageapi

import (
	"slices"
	"time"

	"signalbox.internal/node/api/base"
)

// The values of [Delivery.State].
const (
	DeliveryDelivered   = "delivered"
	DeliveryQueued      = "queued"      // the target's queue has it, and has reported no failure
	DeliveryWaiting     = "waiting"     // in the target's queue, or for another attempt
	DeliveryApproval    = "approval"    // it waits for a person's approval
	DeliveryRejected    = "rejected"    // by the target, or by the integration
	DeliveryUndelivered = "undelivered" // its message has failed, or another target has rejected it first
	DeliveryUnknown     = "unknown"     // the target may have it
	DeliverySkipped     = "skipped"
	DeliveryDiscarded   = "discarded"
	DeliveryDeclined    = "declined"
)

// Delivery is what one target of an integration did with a record.
type Delivery struct {
	Integration string    `json:"integration"`
	Target      string    `json:"target"`
	State       string    `json:"state" jsonschema:"delivered, waiting, approval (it waits for one), rejected, undelivered, unknown, skipped, discarded or declined; outside a search by key, also queued (its queue has reported no failure)"`
	Queue       string    `json:"queue,omitempty" jsonschema:"the service that delivers the target's queue"`
	At          time.Time `json:"at,omitzero"`
	Message     string    `json:"message,omitempty" jsonschema:"ID of the message that determines the state"`
	CID         string    `json:"cid,omitempty" jsonschema:"correlation ID of that message"`
	Unresolved  bool      `json:"unresolved,omitempty" jsonschema:"that message awaits a resend or discard"`

	Code      string          `json:"code,omitempty"`
	Error     string          `json:"error,omitempty"`
	Diagnosis *base.Cause     `json:"diagnosis,omitempty" jsonschema:"a code for the error, if a connection has caused it"`
	Rejection *base.Rejection `json:"rejection,omitempty" jsonschema:"the parts of the error, if the record was rejected"`
}

// IncompleteDelivery returns the worst state of the targets that lack a successful message's records, or "".
func IncompleteDelivery(targets []Delivery) string {
	for _, state := range []string{DeliveryRejected, DeliveryUndelivered, DeliveryUnknown, DeliveryDiscarded, DeliveryWaiting} {
		if slices.ContainsFunc(targets, func(d Delivery) bool { return d.State == state }) {
			return state
		}
	}
	return ""
}
