package threeway

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
)

// elements is one version of a list. An element has the same ID in each version that has it.
type elements struct {
	ids  []string
	byID map[string]any
}

// matchers recognize the original of an element, strongest evidence first.
var matchers = []func(original, element any) bool{
	reflect.DeepEqual,
	func(original, element any) bool { return nameOf(element) != "" && nameOf(original) == nameOf(element) },
	isRenamed,
}

// isRenamed also recognizes an edited step that has no name.
func isRenamed(original, element any) bool {
	a, b := objectOf(original), objectOf(element)
	if kindOf(a) != "" {
		return kindOf(a) == kindOf(b) && a["connection"] == b["connection"]
	}
	return a["value"] != nil && reflect.DeepEqual(a["value"], b["value"])
}

// identify gives each element the index of its original as its ID. A new one is identified by its name or content.
func identify(origin, list []any) elements {
	e := elements{ids: make([]string, len(list)), byID: map[string]any{}}
	for _, matches := range matchers {
		for i, element := range list {
			for j := 0; j < len(origin) && e.ids[i] == ""; j++ {
				if id := strconv.Itoa(j); e.byID[id] == nil && matches(origin[j], element) {
					e.ids[i], e.byID[id] = id, element
				}
			}
		}
	}
	for i, element := range list {
		for id := "+" + cmp.Or(nameOf(element), jsonOf(element)); e.ids[i] == ""; id += "+" {
			if e.byID[id] == nil {
				e.ids[i], e.byID[id] = id, element
			}
		}
	}
	return e
}

// orderWithin returns the IDs that the other versions have too.
func (e elements) orderWithin(others ...elements) []string {
	return slices.DeleteFunc(slices.Clone(e.ids), func(id string) bool {
		return slices.ContainsFunc(others, func(other elements) bool { return other.byID[id] == nil })
	})
}

func (e elements) names() (names []any) {
	for _, id := range e.ids {
		names = append(names, cmp.Or(nameOf(e.byID[id]), kindOf(e.byID[id])))
	}
	return names
}

func (m *merger) mergeList(at place, originList, proposedList, currentList []any) any {
	origin, proposed, current := identify(originList, originList), identify(originList, proposedList), identify(originList, currentList)
	var merged []any
	for i, id := range m.mergeOrder(at, origin, proposed, current) {
		shown := current.byID[id]
		if shown == nil {
			shown = proposed.byID[id]
		}
		if element := m.merge(at.element(shown, i+1), origin.byID[id], proposed.byID[id], current.byID[id]); element != nil {
			merged = append(merged, element)
		}
	}
	if merged == nil {
		return nil
	}
	return merged
}

// mergeOrder returns the IDs of both versions, in the order of the one that has moved elements.
func (m *merger) mergeOrder(at place, origin, proposed, current elements) []string {
	original, ofProposed, ofCurrent := origin.orderWithin(proposed, current), proposed.orderWithin(origin, current), current.orderWithin(origin, proposed)
	switch {
	case slices.Equal(ofProposed, ofCurrent), m.hasOrigin && slices.Equal(ofProposed, original):
	case m.hasOrigin && slices.Equal(ofCurrent, original), m.takes(at.member("order"), proposed.names(), current.names()):
		return interleave(proposed.ids, current.ids)
	}
	return interleave(current.ids, proposed.ids)
}

// interleave inserts each ID that only other has before its successor there, or else at the end.
func interleave(leading, other []string) []string {
	ids := slices.Clone(leading)
	position := len(ids)
	for _, id := range slices.Backward(other) {
		if i := slices.Index(ids, id); i >= 0 {
			position = i
		} else {
			ids = slices.Insert(ids, position, id)
		}
	}
	return ids
}
