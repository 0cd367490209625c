// Package diskspace measures how full a file system is. It does not explain write errors;
// package volume does.
package diskspace

// Usage is the space of a file system in bytes, as df shows it: reserved space is neither used
// nor free. The zero value means that it is unknown.
type Usage struct {
	Used int64 `json:"used"`
	Free int64 `json:"free"`
}

// Total returns the space that this process could use if the file system were empty.
func (u Usage) Total() int64 { return u.Used + u.Free }
