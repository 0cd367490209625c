// Package retention removes from the ODB what the cluster's retention lets go.
//
// It offers [Job], which the scheduler runs on the leader. What may go is decided by odb. It
// imports odb, odb/timetable and scheduler.
package retention
