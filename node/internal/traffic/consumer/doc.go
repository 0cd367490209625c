// Package consumer runs the channels whose messages come from connections and topics. It fetches
// a message when there is capacity for one, calls the service, and settles the message by the
// result. It knows protocols only by the contract of node/internal/connector.
//
// A message is delivered at least once. While the service fails, the channel holds the message
// and retries with backoff. A message that the service rejects, or that has no attempts left, is
// dead: it is stored with the reason until it is resent or discarded.
package consumer
