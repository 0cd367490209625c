package verdict

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/library/ordered"
)

const maxDepth = 16

// labels show that an object next to the list is another resource, such as its owner.
var labels = namesOf("id uuid guid sku name login username email")

// scope is what the surrounding objects say about a field.
type scope struct {
	size     int  // see [field]
	doubtful bool // it may describe something other than the list, so it counts only for a mirror
	nested   bool // it is in an object whose name does not say that it describes the list
	measures bool // its numbers are amounts, timings or allowances
	foreign  bool // its counts are those of another resource
	tally    bool // it is in an object that has only numbers, so a 1 is no flag
}

func (v *envelope) addFields(object *ordered.Object, parent []string, s scope) {
	prefix := ""
	if len(parent) > 0 && strings.HasPrefix(simplified(parent[len(parent)-1]), "next") {
		prefix = "next "
	}
	for key, value := range object.All() {
		path, name := append(slices.Clip(parent), key), simplified(key)
		isContainer := containers.MatchString(name) || wordsOf(key).contains("paging", "pagination", "pager") || isIndex(key)
		if !linkLists[name] {
			value = unwrapped(value, isContainer)
		}
		inner, isObject := value.(*ordered.Object)
		switch {
		case !s.nested && linkLists[name] && v.addLinks(value, path):
		case isObject && name == "total" && member(inner, valueNames) != nil: // a search engine's {"value": 26, "relation": "eq"}
			s := s
			s.measures = s.measures || s.nested && member(inner, moneyNames) != nil
			v.addField(field{path: path, value: member(inner, valueNames)}, key, s)
		case isObject && name == "shards": // their total is no number of records
			v.fields = append(v.fields, field{path: append(path, "failed"), name: failedShards, value: member(inner, failureCounts)})
		case isObject && len(path) >= maxDepth:
		case isObject && isFacet(key):
			v.addField(field{path: path}, key, s)
		case isObject && isContainer:
			if !s.nested {
				v.objects = append(v.objects, inner)
			}
			v.addFields(inner, path, s)
		case name == "recordstotal" && member(object, filteredTotals) != nil: // it ignores the request's filter
		default:
			v.addField(field{path: path, value: value}, prefix+key, s)
			if isObject {
				v.addFields(inner, path, s.within(key, inner))
			}
		}
	}
}

// unwrapped returns the only element of a list, because JSON that was converted from XML wraps each value.
func unwrapped(value any, isContainer bool) any {
	list, ok := value.([]any)
	if ok && len(list) == 1 && (isContainer || textOf(list[0]) != "") {
		return list[0]
	}
	return value
}

// within returns the scope of an object that is not known to describe the list.
func (s scope) within(key string, object *ordered.Object) scope {
	s.nested = true
	s.doubtful = s.doubtful || isResource(object)
	s.measures = s.measures || wordsOf(key).has(measureWords) || member(object, moneyNames) != nil
	s.foreign = s.foreign || member(object, labels) != nil && member(object, positions) == nil
	s.tally = true
	for _, value := range object.All() {
		s.tally = s.tally && isInteger(value)
		if list, ok := value.([]any); ok { // its fields can describe that list
			s.doubtful, s.size = true, max(s.size, len(list))
		}
	}
	return s
}

// addField adds a field with the meaning of its name, unless that is too uncertain for the integration.
func (v *envelope) addField(f field, key string, s scope) {
	name := wordsOf(key)
	m, isCertain := meaningOf(name, f.value, v.listName)
	isCount := m == recordTotal || m == pageTotal || m == remainingCount
	mayBeCount := (m == moreIfTrue || m == partialIfTrue) && isInteger(f.value)
	isVague := s.nested && (mayBeCount || len(name) == 1 && (isCount || m == nextPage))
	switch {
	case s.measures && (isCount || m == nextPage), s.foreign && isCount, s.tally && mayBeCount:
	case isCertain && !s.doubtful && !isVague, v.Mirror && f.path != nil:
		f.meaning = m
	}
	f.size = s.size
	if !s.nested {
		f.name = simplified(key)
	}
	v.fields = append(v.fields, f)
}

func isFacet(key string) bool { return wordsOf(key).has(facetWords) }

func isInteger(value any) bool {
	_, err := strconv.Atoi(textOf(value))
	return err == nil
}

func isIndex(key string) bool { return key != "" && strings.Trim(key, "0123456789") == "" }

// indexed returns a list as an object if the path continues with a position in it, as in [{"total": 3}, [records]].
func indexed(value any, rest []string) any {
	list, ok := value.([]any)
	if !ok || len(rest) == 0 || !isIndex(rest[0]) {
		return value
	}
	object := &ordered.Object{}
	for i, element := range list {
		object.Set(strconv.Itoa(i), element)
	}
	return object
}
