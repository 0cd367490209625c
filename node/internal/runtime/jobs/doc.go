// Package jobs has the nodes of the cluster do the scheduler's runs, and tells how it
// stands.
//
// It offers [Schedule], a part of every node: its worker calls the services, and where the
// node may lead, it takes part in the election. Leaders and workers speak over node/internal/peering/peer.
// What is due, and what becomes of a run, is decided by scheduler.
package jobs
