// Package recovery puts a whole cluster into a backup and makes a node of a backup: the
// ODB, the SQLite databases of services, the keys, and the settings that belong to the cluster.
//
// It offers [Running] and [BackupStopped], which write one, [Verify], which looks whether
// one is whole, and [Restore]. What the file looks like is node/internal/ops/backup's matter.
package recovery
