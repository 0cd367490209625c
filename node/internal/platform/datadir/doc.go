// Package datadir is a node's own folder: which folders and files are in it by name, who
// has it, and how files are written there.
//
// One process has a folder at a time: [Lock] is held by the node that runs, and by
// whatever works on a stopped one. [Open] takes it for a node. What the node writes by
// [Folder.Keep] never keeps it from working: on a full or read-only disk it waits in
// memory, and [Folder.Problems] says why.
//
// What is in the files is known to those who write them.
package datadir
