// Package lastgood keeps on a node's disk what it needs to serve while its ODB is
// away: the last configuration that was in force and who may administer the
// cluster, sealed with the cluster's keys.
//
// It offers [File], the sealed file, [Access], accounts and tokens as they were last
// read, and [Cache], which keeps both up to date and tells what an ODB lacks that an
// earlier one had. It does not decide whether to serve from them: the node does. It
// imports odb, and cluster for private files.
package lastgood
