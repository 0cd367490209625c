package service

import "cmp"

// Identity identifies the request behind a root call. It is assigned once, when the request enters the
// cluster, and is the same in all its attempts and resends. A [Message] or [Job] has its own ID.
type Identity struct {
	// ID is a verified delivery ID, a digest of an idempotency key, or else an ID that a node has generated.
	ID string `json:"id,omitempty"`
	// Channel is the ID of the channel within which ID, or the ID of the call's Message, is unique.
	Channel string `json:"channel,omitempty"`
	// Repeatable means that an earlier request may have had this ID.
	Repeatable bool `json:"repeatable,omitempty"`
	// Agent is set if the request originates from an MCP channel.
	Agent Agent `json:"agent,omitzero"`
}

// RequestID returns the ID of the request behind the call's tree. Without an [Identity], it is the
// correlation ID of the first attempt, so whoever accepts that from a caller must assign one.
func (c *Call) RequestID() string {
	root := c.rootOrSelf()
	return cmp.Or(root.Identity.ID, root.RepeatID, root.CID)
}
