// Package file has what all connections to files have in common: the operations of
// services, file.read, file.write and the others. A connector brings its [System].
//
// A file is written under a temporary name and then renamed, so nobody reads half of one.
package file
