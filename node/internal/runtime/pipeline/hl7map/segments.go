// Package hl7map reads and changes HL7 messages in their form as values: {"segments": [{"PID": {"3": "4711"}}]}.
//
// Functions read from a message, or from an element: a result of [Segments] or [Repetitions]. An element knows its
// message, so it reaches the segments that belong to it, such as the order of an observation.
package hl7map

import (
	"slices"
	"strings"
	"sync/atomic"
	"weak"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	notMessage      = reject.Reason{Code: "not_hl7", Text: "{field}: the record is not an HL7 message"}
	severalSegments = reject.Reason{
		Code: "segment_repeated", Kind: reject.ShapeChanged,
		Text: "{field}: expected one segment, but found {count}; mark the segment as repeated, or name an occurrence such as {field}[1]",
	}
)

// maxScanned is the number of segments up to which a scan is faster than an index.
const maxScanned = 64

var (
	onlySegments = value.NewShape("segments")
	emptyMessage = onlySegments.New([]any{[]any{}})
)

// groups are those that contain a segment, each as the index of its first segment. 0 is outside any such group.
type groups struct{ patient, specimen, order, detail int }

// position is the attachment of an element.
type position struct {
	groups
	message *index
	index   int
	name    string
}

// index has the position of each segment of a message.
type index struct {
	segments  []any
	positions []position
	byName    map[string][]*position // nil if the message is small
}

// latestIndex spares a large message a new index for each field. It is weak, so that it retains no message.
var latestIndex atomic.Pointer[weak.Pointer[index]]

func indexOf(segments []any) *index {
	if len(segments) <= maxScanned {
		return newIndex(segments)
	}
	if latest := latestIndex.Load(); latest != nil {
		if known := latest.Value(); known != nil && value.Same(known.segments, segments) {
			return known
		}
	}
	x := newIndex(segments)
	x.byName = map[string][]*position{}
	for i := range x.positions {
		p := &x.positions[i]
		x.byName[p.name] = append(x.byName[p.name], p)
	}
	latestIndex.Store(new(weak.Make(x)))
	return x
}

func newIndex(segments []any) *index {
	x := &index{segments: segments, positions: make([]position, len(segments))}
	orcFollows, specimenLeads := structureOf(segments)
	var current groups
	awaitsOBR := false
	for i, segment := range segments {
		name := nameOf(segment)
		switch {
		case name == "PID":
			current = groups{patient: i}
		case name == "SPM" && specimenLeads:
			current = groups{patient: current.patient, specimen: i}
		case name == "ORC" && !orcFollows, name == "OBR" && !awaitsOBR:
			current.order, current.detail = i, 0
		case name == "OBX" || name == "IN1":
			current.detail = i
		case !slices.Contains(detailParts, name):
			current.detail = 0
		}
		if name == "PID" || name == "ORC" || name == "OBR" {
			awaitsOBR = name == "ORC" && !orcFollows
		}
		x.positions[i] = position{current, x, i, name}
	}
	return x
}

// detailParts are the segments that continue an observation or an insurance.
var detailParts = []string{"NTE", "PRT", "TCD", "SID", "IN2", "IN3"}

// structureOf reports whether the type of a message has ORC after OBR, and a specimen before its orders.
func structureOf(segments []any) (orcFollows, specimenLeads bool) {
	if len(segments) == 0 {
		return false, false
	}
	kind := value.String(value.Get(segments[0], "MSH", "9"))
	isAny := func(kinds ...string) bool {
		return slices.ContainsFunc(kinds, func(start string) bool { return strings.HasPrefix(kind, start) })
	}
	return isAny("OUL,R22", "OUL,R23", "OUL,R24", "OPU"), isAny("OUL,R22", "OUL,R23", "OPU", "OML,O33", "OML,O35")
}

// nameOf ignores the fields that steps have added to a segment.
func nameOf(segment any) string {
	for _, key := range value.AsObject(segment).Keys() {
		if !strings.HasPrefix(key, "$") {
			return key
		}
	}
	return ""
}

// find appends the positions of the segments with a name. Unless own is nil, they must belong to it.
func (x *index) find(found []*position, name string, own *position) []*position {
	add := func(other *position) {
		if other.name == name && (own == nil || own.belongsTo(other)) {
			found = append(found, other)
		}
	}
	if x.byName == nil {
		for i := range x.positions {
			add(&x.positions[i])
		}
	}
	for _, other := range x.byName[name] {
		add(other)
	}
	return found
}

func compatible(a, b int) bool { return a == b || a == 0 || b == 0 }

func (p *position) isOrderPart() bool {
	return p.name == "ORC" || p.name == "OBR" || p.name == "OBX" || p.name == "NTE"
}

func (p *position) belongsTo(other *position) bool {
	switch {
	case !compatible(p.patient, other.patient) || !compatible(p.specimen, other.specimen):
		return false
	case other.name == "NTE" || p.name == "NTE" && other.name == "OBX":
		return p.patient == other.patient && p.order == other.order && p.detail == other.detail
	case p.order != other.order:
		return compatible(p.order, other.order) && (!p.isOrderPart() || !other.isOrderPart())
	}
	// An insurance also applies to the observations, and the reverse.
	return compatible(p.detail, other.detail) || strings.HasPrefix(p.name, "IN") != strings.HasPrefix(other.name, "IN")
}

func (p *position) segment() any { return p.message.segments[p.index] }

func (p *position) element() any { return value.AsObject(p.segment()).Attach(p) }

// positionOf returns nil unless a value is an element.
func positionOf(from any) *position {
	p, _ := value.AsObject(from).Attachment().(*position)
	return p
}

// PositionOf returns the segments of an element's message, and the index of its own. A script gets those, because it
// cannot see an attachment.
func PositionOf(element any) (segments []any, index int, ok bool) {
	p := positionOf(element)
	if p == nil {
		return nil, 0, false
	}
	return p.message.segments, p.index, true
}

// AtPosition is the reverse of [PositionOf]: it returns an object as the element at an index of segments. It returns
// the object unchanged if there is no such segment.
func AtPosition(element *value.Object, segments []any, index int) *value.Object {
	if index < 0 || index >= len(segments) {
		return element
	}
	return element.Attach(&indexOf(segments).positions[index])
}

func segmentsOf(from any, label string) ([]any, error) {
	if own := positionOf(from); own != nil {
		return own.message.segments, nil
	}
	segments, isList := value.Get(from, "segments").([]any)
	if !isList {
		return nil, notMessage.New("field", label)
	}
	return segments, nil
}

// MessageOf returns the message of a record, or of one of its elements.
func MessageOf(from any) any {
	if own := positionOf(from); own != nil {
		return onlySegments.New([]any{own.message.segments})
	}
	return from
}

// Segments returns an element for each segment with a name that belongs to from. It is not nil without an error.
func Segments(from any, name string) ([]any, error) {
	own := positionOf(from)
	var found []*position
	switch {
	case own != nil && own.name == name:
		return []any{from}, nil
	case own != nil:
		found = own.message.find(nil, name, own)
	default:
		segments, err := segmentsOf(from, name)
		if err != nil {
			return nil, err
		}
		found = indexOf(segments).find(nil, name, nil)
	}
	elements := make([]any, len(found))
	for i, p := range found {
		elements[i] = p.element()
	}
	return elements, nil
}

// Segment returns the only segment with a name, or else an empty message. It rejects the record if there are several.
func Segment(from any, name string) (any, error) {
	found, err := Segments(from, name)
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return emptyMessage, nil
	}
	return found[0], requireOne(name, len(found))
}

func requireOne(name string, count int) error {
	if count > 1 {
		return severalSegments.New("field", name, "count", count).WithFields(name)
	}
	return nil
}

// locate returns the number of segments with a name that belong to from, and the first of them. With an occurrence, it
// counts all of the message, and returns that one. Unlike [Segments], it allocates nothing for a usual message.
func locate(from any, name string, occurrence int) (segment any, count int, err error) {
	own := positionOf(from)
	if own != nil && own.name == name && occurrence == 0 {
		return from, 1, nil
	}
	segments, err := segmentsOf(from, name)
	if own == nil && len(segments) <= maxScanned {
		for _, candidate := range segments {
			if nameOf(candidate) != name {
				continue
			}
			if count++; count == max(occurrence, 1) {
				segment = candidate
			}
		}
		return segment, count, err
	}
	var found []*position
	switch {
	case own == nil:
		found = indexOf(segments).byName[name]
	case occurrence > 0:
		found = own.message.find(make([]*position, 0, 8), name, nil)
	default:
		found = own.message.find(make([]*position, 0, 8), name, own)
	}
	if index := max(occurrence, 1) - 1; index < len(found) {
		segment = found[index].segment()
	}
	return segment, len(found), nil
}

// fieldsAt returns the fields of the segment that a path names, or nil.
func fieldsAt(from any, p *place) (any, error) {
	segment, count, err := locate(from, p.name, p.occurrence)
	if err == nil && p.occurrence == 0 {
		err = requireOne(p.name, count)
	}
	return value.Get(segment, p.name), err
}

// AddSegmentField returns a copy of a message in which each segment with a name has another field.
func AddSegmentField(message any, name, field string, compute func(item any) (any, error)) (any, error) {
	segments, err := segmentsOf(message, name)
	if err != nil {
		return nil, err
	}
	items, err := Segments(message, name)
	if err != nil {
		return nil, err
	}
	segments = slices.Clone(segments)
	for _, item := range items {
		v, err := compute(item)
		if err != nil {
			return nil, err
		}
		i := positionOf(item).index
		segments[i] = value.AsObject(segments[i]).With(field, v)
	}
	return value.AsObject(message).With("segments", segments), nil
}
