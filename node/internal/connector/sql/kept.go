package sql

// maxKept is how many statements a connection keeps prepared, and a pool remembers.
const maxKept = 100

// kept holds what was made of the last used statements, by their text. It is not
// safe for concurrent use.
type kept[V any] struct {
	drop   func(V) // called with what leaves; may be nil
	byText map[string]*keptValue[V]
	clock  int64
}

type keptValue[V any] struct {
	value V
	used  int64
}

func newKept[V any](drop func(V)) *kept[V] {
	return &kept[V]{drop: drop, byText: map[string]*keptValue[V]{}}
}

func (k *kept[V]) get(text string) (value V, ok bool) {
	e, ok := k.byText[text]
	if !ok {
		return value, false
	}
	k.clock++
	e.used = k.clock
	return e.value, true
}

// put keeps a value; when there are too many, the one that was not used for the
// longest time leaves.
func (k *kept[V]) put(text string, value V) {
	k.remove(text)
	if len(k.byText) >= maxKept {
		oldest, used := "", k.clock+1
		for t, e := range k.byText {
			if e.used < used {
				oldest, used = t, e.used
			}
		}
		k.remove(oldest)
	}
	k.clock++
	k.byText[text] = &keptValue[V]{value: value, used: k.clock}
}

func (k *kept[V]) remove(text string) {
	e, ok := k.byText[text]
	if !ok {
		return
	}
	delete(k.byText, text)
	if k.drop != nil {
		k.drop(e.value)
	}
}

func (k *kept[V]) clear() {
	for text := range k.byText {
		k.remove(text)
	}
}
