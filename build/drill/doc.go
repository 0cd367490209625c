// Package drill tests a three-node cluster from outside, through the binary, its HTTP ports
// and the admin client. Workloads record the outcome of every operation while the cluster
// suffers faults or is upgraded, restarted and restored. At the end that record is compared
// with the cluster's state. The model test does the same for integrations and their partners.
//
// The package contains only tests. They require Linux and root; see docs/development/testing.md.
package drill
