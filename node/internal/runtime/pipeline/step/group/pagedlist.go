package group

const pageLength = 1024

// pagedList is a list that never moves its elements. A slice of millions would be held twice while it grows.
// The zero value is empty.
type pagedList[T any] struct {
	pages  []*[pageLength]T
	length int32
}

func (l *pagedList[T]) add(element T) {
	if l.length%pageLength == 0 {
		l.pages = append(l.pages, new([pageLength]T))
	}
	*l.at(l.length) = element
	l.length++
}

func (l *pagedList[T]) at(index int32) *T { return &l.pages[index/pageLength][index%pageLength] }
