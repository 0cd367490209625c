package embedded

import "container/heap"

// entry is what is known of a key beside its value.
type entry struct {
	key   string
	due   int64 // when it expires, in ms since 1970; 0: never
	size  int64 // bytes in memory, about
	exact int64 // size when it was last measured
	items int64 // of a list, a hash or a set, then
	place int   // in the list of those that expire; -1: in none
}

// beside is what a key takes beside its name and its value: the tables that it is in.
const beside = 350

// expiring are entries by the time when they expire.
type expiring []*entry

func (x expiring) Len() int           { return len(x) }
func (x expiring) Less(i, j int) bool { return x[i].due < x[j].due }
func (x expiring) Swap(i, j int) {
	x[i], x[j] = x[j], x[i]
	x[i].place, x[j].place = i, j
}

// Push implements heap.Interface.
func (x *expiring) Push(e any) {
	one := e.(*entry) //nolint:errcheck,forcetypeassert // nothing else is in it
	one.place = len(*x)
	*x = append(*x, one)
}

// Pop implements heap.Interface.
func (x *expiring) Pop() any {
	last := len(*x) - 1
	e := (*x)[last]
	(*x)[last] = nil
	*x, e.place = (*x)[:last], -1
	return e
}

// expire has an entry expire at due; 0: never.
func (x *expiring) expire(e *entry, due int64) {
	switch {
	case e.due == due:
	case due == 0:
		heap.Remove(x, e.place)
		e.due = 0
	case e.place < 0:
		e.due = due
		heap.Push(x, e)
	default:
		e.due = due
		heap.Fix(x, e.place)
	}
}
