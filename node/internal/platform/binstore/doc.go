// Package binstore stores the signed binaries of remote upgrades in a data directory, and selects
// the one to run when a node or witness starts. It verifies signatures, but executes nothing.
//
// Each binary is in upgrade/SHA256/, together with its signature. upgrade/state.json records which
// one is in use.
package binstore
