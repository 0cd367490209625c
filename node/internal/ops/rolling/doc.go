// Package rolling restarts or upgrades the members of a cluster one at a time, so that requests are
// served meanwhile. Its state is in the ODB: any node can show it, abort it, and take over when the
// coordinator restarts or fails.
//
// [Restarts] restarts nodes through a [Cluster]. [Upgrades] coordinates an upgrade, which each
// node's and witness's [Member] carries out. DESIGN.md describes both.
package rolling
