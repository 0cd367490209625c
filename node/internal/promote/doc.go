// Package promote has the steps before and after a merge: it exports a project, validates the
// merged changes and compares source files. It performs no I/O.
package promote
