// Package autobackup runs the definitions of the kind backup: it writes backups to a file
// connection on schedule, verifies them, tests restores and deletes old files. It does not know
// what a backup contains; package recovery implements [Archiver].
package autobackup
