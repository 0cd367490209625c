// Package remote speaks to a Redis over the network: a server of its own, with Sentinels or
// as a Cluster, or that of another node.
//
// It offers [Single] and [Cluster]. Nothing is repeated that may have been done, and while
// the server is away calls end at once. It imports node/internal/storage/kv/embedded, whose words for
// replies it has.
package remote
