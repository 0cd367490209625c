// Package hl7 is the target that sends HL7 messages over a TCP connection.
package hl7

import "signalbox.internal/node/internal/runtime/pipeline/target/output"

// Options are the settings of an HL7 target.
type Options struct {
	output.HL7Completion
	Connection string `json:"connection"`
	// OnNoAck is retry, the default, or wait. With wait, a message without an acknowledgement is an unknown outcome, and
	// is not repeated.
	OnNoAck string `json:"onNoAck,omitzero"`
}
