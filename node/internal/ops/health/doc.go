// Package health evaluates the alert rules against the current state of the cluster.
//
// A [Monitor] collects one report from each node and some facts from the ODB, turns them into
// observations, and applies the built-in rules and the alert definitions. The result is the one
// health model that the status, the console, the metrics and the alerts share. It stores nothing
// and notifies no one.
package health
