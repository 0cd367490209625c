// Package setup implements setup mode: a host without a node serves a small API on its
// control port, through which the holder of a one-time code creates a cluster, joins one or
// restores a backup.
//
// It only prepares the data directory, using bootstrap, joining and recovery. The caller
// runs the node afterwards.
package setup
