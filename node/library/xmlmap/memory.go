package xmlmap

import "sync"

const (
	maxSlab     = 64   // elements that a slab allocates at a time
	pooledNodes = 1024 // enough for the tree of a typical message
)

// treeMemory allocates the parts of one tree.
type treeMemory struct {
	nodes slab[node]
	kids  slab[*node]
}

// treeMemories has memory for trees that do not outlive a call. They are half of what [Parse] allocates.
var treeMemories = sync.Pool{New: func() any {
	nodes, kids := make([]node, pooledNodes), make([]*node, 2*pooledNodes)
	return &treeMemory{slab[node]{first: nodes, free: nodes}, slab[*node]{first: kids, free: kids}}
}}

// release clears the tree and returns its memory to treeMemories.
func (m *treeMemory) release() {
	m.reset()
	treeMemories.Put(m)
}

// reset clears the tree.
func (m *treeMemory) reset() {
	m.nodes.reset()
	m.kids.reset()
}

// slab allocates many small slices from few large ones.
type slab[T any] struct {
	first []T // used again after reset
	free  []T
	size  int // of the last allocation; 0 while free is a part of first
}

// take returns a zeroed slice whose length and capacity are n.
func (s *slab[T]) take(n int) []T {
	if len(s.free) < n {
		s.size = min(2*s.size+4, maxSlab)
		s.free = make([]T, max(n, s.size))
	}
	taken := s.free[:n:n]
	s.free = s.free[n:]
	return taken
}

// reset invalidates every slice that take has returned.
func (s *slab[T]) reset() {
	used := len(s.first)
	if s.size == 0 {
		used -= len(s.free)
	}
	clear(s.first[:used])
	s.free, s.size = s.first, 0
}
