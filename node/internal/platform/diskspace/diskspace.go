// Package diskspace measures how full a file system is. It does not explain write errors;
// package volume does.
package diskspace

import "signalbox.internal/odb/sqldb/volume"

// Usage is the space of a file system in bytes, as df shows it: reserved space is neither used
// nor free. The zero value means that it is unknown.
type Usage struct {
	Used int64 `json:"used"`
	Free int64 `json:"free"`
}

// Total returns the space that this process could use if the file system were empty.
func (u Usage) Total() int64 { return u.Used + u.Free }

// Reserve returns the free space that the ODB needs to drain a backlog.
func (u Usage) Reserve() int64 { return min(max(u.Total()/20, 8<<20), 256<<20, u.Total()/4) }

// Of returns the usage of the file system that contains a directory, or the zero value.
func Of(dir string) Usage {
	used, free := volume.Space(dir)
	return Usage{Used: used, Free: free}
}
