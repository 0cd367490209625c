// Package consumer runs the channels whose messages come from connections: it takes a
// message when there is room for one, calls the service, and settles the message by what
// became of the call. It knows protocols by the contract of node/internal/connector alone.
//
// A message is delivered at least once. While the service fails, its channel holds it and
// tries again with growing pauses; one that the service refuses, or for which no attempt
// is left, is dead: its source keeps it with the reason, until it is resent or discarded.
package consumer
