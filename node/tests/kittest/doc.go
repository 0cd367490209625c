// Package kittest has the helpers that the packages under node/tests share. It adds to
// node/nodetest, which starts the nodes and whose API is frozen.
//
// No helper here may select a tier or start an external server: build/tiers finds the tests
// of a tier by the names in their own package.
package kittest
