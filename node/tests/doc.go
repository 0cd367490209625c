// Package tests contains the tests that run whole nodes and clusters, in process and as
// processes. It exports nothing; node/nodetest has the helpers that start the nodes.
package tests
