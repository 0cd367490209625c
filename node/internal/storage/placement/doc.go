// Package placement tracks the location of a node's ODB: the configured database, or the one that
// the ODB has since moved to, which is recorded next to the settings.
//
// The location is resolved at startup ([Place]). Moves are started and followed on a running node
// ([Running]) or a stopped one ([Stopped]). The package also has the administrative operations that take
// a DSN. Ordinary calls to the ODB go through package link.
package placement
