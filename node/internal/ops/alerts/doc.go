// Package alerts turns the findings of the health model into incidents and delivers their
// notifications. It stores acknowledgements and mutes, and derives the event timeline.
//
// It does not evaluate rules; package health does. DESIGN.md explains how one node is chosen to
// notify and how the state survives restarts and ODB outages.
package alerts
