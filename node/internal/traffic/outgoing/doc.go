// Package outgoing keeps the connections of outgoing definitions alive: it opens,
// swaps and closes them as the configuration changes, looks after their health,
// measures them, and runs the operations that services do with them.
//
// What a connection leads to is a matter of its protocol: [Config] has the list of
// connectors (see node/internal/connector), and nothing here knows one of them.
//
// A connection starts with its far side down, connects when it is used or
// pinged, and heals by itself. Addresses that are not of the public internet
// need an explicit allow. No credential is ever part of a message.
//
// It imports odb, node/service, node/internal/connector and node/internal/platform/netguard.
package outgoing
