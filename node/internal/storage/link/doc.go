// Package link connects a node's components to the ODB, which may be unavailable, behind or full,
// and may move to another database while in use.
//
// [Link] determines availability in one place, a health check ([Link.Look]) that a worker of the node
// calls every second. Locating a moved ODB and applying its configuration are left to the caller.
package link
