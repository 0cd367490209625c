// Package backup reads and writes the file that holds a whole cluster, encrypted
// to a passphrase.
//
// It offers [Writer], which streams named parts into a file, and [Reader], which
// streams them out again, all of them with [Read]; neither holds more than a few
// blocks in memory. [Save] puts a file in place whole or not at all, and [Counter]
// counts for those who watch. A file that is cut, damaged, of something else or of
// another passphrase is an error of its own kind.
//
// What the parts are and what is done with them is not known here: node/internal/ops/recovery
// decides that. The package imports of ours only odb, for its errors.
package backup
