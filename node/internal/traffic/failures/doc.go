// Package failures groups, resends, corrects and discards the cluster's failed messages.
//
// It stores nothing itself. A failed message is in a node's message log, in its source, or in the ODB as a dead
// letter or a rejected record; [Manager] finds it there and acts on it.
package failures
