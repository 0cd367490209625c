// Package feature keeps a cluster from using anything that one of its members does not
// support, as happens during a rolling upgrade.
//
// A feature is a kind, field or enumerated value of definitions, or a named capability.
// Each node and witness records its features in the ODB with [Announce]; one that has not
// done so supports the baseline. A [Gate] compares a change with these records before the
// change reaches the ODB. The package does not keep an older release from joining later.
package feature
