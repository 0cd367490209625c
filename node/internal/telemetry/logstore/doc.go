// Package logstore keeps the newest lines of a node's log, and shows those of all nodes as
// one log.
//
// It offers [Book], whose [Book.Handler] stands before whatever writes the node's log, and
// [Reader], which answers the admin API. Of ours it imports odb, node/internal/peering/member, node/internal/peering/peer,
// node/internal/platform/redact, node/trace and node/api.
package logstore
