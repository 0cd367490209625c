// Package project treats definitions and packages as one unit that is portable between clusters.
// It plans both as one change set. For merges, it encodes the journal of origins and judges the
// calls that follow.
//
// It neither compiles nor stores anything; packages changeset and deployment do. Package folder has the layout on disk.
package project
