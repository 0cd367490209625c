// Package kv is the Redis of a cluster for all parts of a node that share what changes
// fast: figures, and the state of services.
//
// It offers [Store], which does commands of Redis on one key each, runs scripts and lists
// keys. Behind it is the server that the definition of the kind redis names, or without one
// the data that the nodes keep themselves. It imports odb, cluster, node/internal/platform/tlsclient,
// node/internal/peering/peer and the packages below it.
package kv
