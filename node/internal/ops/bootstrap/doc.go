// Package bootstrap makes a new cluster: the folder of its first node, with keys, ODB and
// first administrator.
//
// Further nodes come by node/internal/ops/joining, and those of a backup by node/internal/ops/recovery.
package bootstrap
