// Package placement knows where the ODB of a node is: in the database that is set up, or
// in the one that it was moved to since, which is remembered beside the settings.
//
// It offers [Place], which a node starts from, [Running], which follows and makes moves
// while the node runs, [Stopped] for a node that does not, and what administrators do to
// a database by its DSN. Calls to the ODB go through node/internal/storage/link, not through here.
package placement
