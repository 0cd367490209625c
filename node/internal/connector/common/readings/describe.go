package readings

import "signalbox.internal/node/library/nodemessage"

// Messages describes the messages of a transport whose readings are of type R: one reading, and a batch.
// It includes the fields that [Buffer.deviceDelivery] adds.
func Messages[R any](transport string) []nodemessage.Message {
	var batch struct {
		Readings []R `json:"readings" input:"keep"`
	}
	one, many := nodemessage.Describe(transport, new(R)), nodemessage.Describe(transport, batch)
	one.Fields = append(one.Fields, "id", "channel")
	many.Fields = append(many.Fields, "readings/id", "channel")
	one.Meta = append(one.Meta, "id", "channel")
	many.Meta = append(many.Meta, "readings/id", "channel")
	return []nodemessage.Message{one, many}
}
