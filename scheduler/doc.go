// Package scheduler runs each firing (scheduled occurrence) of each job once, or records in the ODB's
// run table why it did not.
//
// Every candidate node runs a [Scheduler], and an ODB lease elects one as leader. The leader computes
// what is due, writes each decision to the run table before acting on it, dispatches service calls to
// the nodes' worker pool ([Crew]), and handles missed, overlapping, failed and lost runs. See DESIGN.md
// for the guarantees.
package scheduler
