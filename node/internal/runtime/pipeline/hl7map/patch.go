package hl7map

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	noHeader       = reject.Reason{Code: "not_hl7", Text: "the record is not an HL7 message, whose first segment is MSH"}
	unnamedSegment = reject.Reason{Code: "not_hl7", Text: "segment {number} must have exactly one name"}
	invalidPath    = reject.Reason{Code: "hl7_path", Text: "{field} is not a path such as PID-5.1, PID-3[2].1 or OBX[2]-5"}
	hasRepetitions = reject.Reason{
		Code: "hl7_too_deep",
		Text: "{field}: the copied field has repetitions, which do not fit there; copy one of them, such as PID-3[1]",
	}
	hasComponents = reject.Reason{
		Code: "hl7_too_deep",
		Text: "{field}: the copied field has components, which do not fit there; copy one of them, such as PID-5.1",
	}
	ambiguousSegment = reject.Reason{
		Code: "segment_ambiguous",
		Text: "{field}: the message has {count} {name} segments; change {each} for all of them, or name one, such as {name}[1]",
	}
	missingSegment = reject.Reason{
		Code: "segment_missing",
		Text: "{field}: the message has no such segment; to change it only where it occurs, use {each}",
	}
)

// inPlace ends a layout whose segments were changed without being reordered.
const inPlace = "."

var withLayout = value.NewShape("segments", "layout")

// PatchOptions has what does not depend on the record.
type PatchOptions struct {
	Example *value.Object `json:"example"` // the starting message, instead of the record
	Drop    []string      `json:"drop"`    // the names of the segments to remove
	// Clear has the fields to empty, in every occurrence and repetition that their path does not exclude.
	Clear []string `json:"clear"`
}

// patched is the attachment of a result of [Patch]. It does not apply to a changed copy.
type patched struct {
	result    *value.Object
	origin    any
	encodable bool
}

func patchOf(result any) patched {
	if p, ok := value.AsObject(result).Attachment().(*patched); ok && p.result == result {
		return *p
	}
	return patched{}
}

// Origin returns the starting message of a result of [Patch], for the preview. It is nil for any other value.
func Origin(result any) any { return patchOf(result).origin }

// Encodable reports whether a value is a result of [Patch] whose changes cannot conflict with its character set.
func Encodable(result any) bool { return patchOf(result).encodable }

// WithOrigin returns a copy of a message for which [Origin] and [Encodable] return these values.
func WithOrigin(message *value.Object, origin any, encodable bool) *value.Object {
	p := &patched{origin: origin, encodable: encodable}
	p.result = message.Attach(p)
	return p.result
}

// Patch returns the function that builds a target's message. That changes fields and segments, and leaves everything
// else as it was written. A key of its values is a path, or the name of a segment whose occurrences all change; an
// absent value changes nothing. A message from an example gets the run's time, and an empty MSH-10 for the writer to fill.
func Patch(options PatchOptions) func(record any, values *value.Object, meta *pipeline.Meta, budget pipeline.Budget) (any, error) {
	return func(record any, values *value.Object, meta *pipeline.Meta, budget pipeline.Budget) (any, error) {
		start := record
		if options.Example != nil {
			start = options.Example
		}
		segments, err := options.begin(start, meta)
		if err != nil {
			return nil, err
		}
		for key, v := range values.All() {
			if segments, err = options.apply(segments, key, v, &budget); err != nil {
				return nil, err
			}
		}
		message := segments.message(value.AsString(value.Get(start, "layout")))
		hasSameCharset := value.Same(charsetOf(message), charsetOf(start))
		return WithOrigin(message, start, options.Example == nil && hasSameCharset && isASCII(values)), nil
	}
}

// begin returns the segments of the starting message, after the changes that do not depend on the record.
func (o *PatchOptions) begin(start any, meta *pipeline.Meta) (draft, error) {
	segments, err := draftOf(start)
	if err != nil {
		return nil, err
	}
	if o.Example != nil {
		now, err := time.Parse(time.RFC3339, meta.Text("time"))
		if err != nil {
			return nil, err
		}
		header := segments.fields(0, "MSH").With("7", now.UTC().Format("20060102150405-0700")).With("10", "")
		segments[0] = value.Of("MSH", header)
	}
	if len(o.Drop) > 0 {
		segments = slices.DeleteFunc(segments, func(segment any) bool { return slices.ContainsFunc(o.Drop, value.AsObject(segment).Has) })
	}
	for _, path := range o.Clear {
		p, err := validPlace(path)
		if err != nil {
			return nil, err
		}
		segments.clear(p)
	}
	return segments, nil
}

func (o *PatchOptions) apply(segments draft, key string, v any, budget *pipeline.Budget) (draft, error) {
	rows, isList := v.([]any)
	switch {
	case v == nil:
		return segments, nil
	case len(key) > 3:
		return segments.set(key, v, budget)
	case o.Example != nil && isList:
		return segments.repeat(key, rows, budget)
	}
	return segments, segments.setEach(key, v, budget)
}

func charsetOf(message any) any {
	return value.Get(partOf(value.Get(message, "segments"), component, 1), "MSH", "18")
}

func isASCII(v any) bool {
	switch v := v.(type) {
	case string:
		return !strings.ContainsFunc(v, func(r rune) bool { return r >= unicode.MaxASCII })
	case []any:
		return !slices.ContainsFunc(v, func(part any) bool { return !isASCII(part) })
	case *value.Object:
		return !slices.ContainsFunc(v.Values(), func(part any) bool { return !isASCII(part) })
	}
	return true
}

func validPlace(path string) (place, error) {
	p, isValid := placeOf(path)
	if !isValid {
		return p, invalidPath.New("field", path)
	}
	return p, nil
}

// draft has the segments of a message that is being changed. Each has one key.
type draft []any

// draftOf omits the fields that steps have added to the segments.
func draftOf(message any) (draft, error) {
	segments := slices.Clone(value.AsList(value.Get(message, "segments")))
	if len(segments) == 0 || !value.IsTruthy(value.Get(segments[0], "MSH")) {
		return nil, noHeader.New()
	}
	for i, segment := range segments {
		fields := value.AsObject(segment)
		if fields.Len() == 1 {
			continue
		}
		if fields = fields.Filter(func(key string, _ any) bool { return !strings.HasPrefix(key, "$") }); fields.Len() != 1 {
			return nil, unnamedSegment.New("number", i+1)
		}
		segments[i] = fields
	}
	return segments, nil
}

func (d draft) message(layout string) *value.Object {
	if layout == "" {
		return onlySegments.New([]any{[]any(d)})
	}
	if !strings.HasSuffix(layout, inPlace) {
		layout += inPlace
	}
	return withLayout.New([]any{[]any(d), layout})
}

func (d draft) fields(index int, name string) *value.Object {
	return value.AsObject(value.Get(d[index], name))
}

// indexes appends those of the segments with a name, or that of one occurrence.
func (d draft) indexes(found []int, name string, occurrence int) []int {
	count := 0
	for i := range d {
		if !value.IsTruthy(value.Get(d[i], name)) {
			continue
		}
		if count++; occurrence == 0 || occurrence == count {
			found = append(found, i)
		}
	}
	return found
}

func (d draft) clear(p place) {
	isInEachRepetition := p.parts[repetition] == 0 && p.parts[component] > 0
	for _, i := range d.indexes(make([]int, 0, 8), p.name, p.occurrence) {
		count := countRepetitions(d.fields(i, p.name).Get(p.field))
		if !isInEachRepetition || count == 0 {
			d[i] = withField(d[i], p, "")
			continue
		}
		for n := range count {
			one := p
			one.parts[repetition] = n + 1
			d[i] = withField(d[i], one, "")
		}
	}
}

// set appends a missing Z segment. Any other has a fixed place, which only the message's structure defines.
func (d draft) set(path string, v any, budget *pipeline.Budget) (draft, error) {
	p, err := validPlace(path)
	if err != nil {
		return nil, err
	}
	found := d.indexes(make([]int, 0, 8), p.name, p.occurrence)
	inEach := func() string { return p.name + "[]." + p.withoutOccurrence(path) }
	switch {
	case len(found) > 1:
		return nil, ambiguousSegment.New("field", path, "count", len(found), "name", p.name, "each", inEach())
	case len(found) == 1:
	case v == "":
		return d, nil
	case p.name[0] != 'Z' || p.occurrence > 1:
		return nil, missingSegment.New("field", path, "each", inEach())
	default:
		found = append(found, len(d))
		d = append(d, value.Of(p.name, value.Of()))
	}
	d[found[0]], err = withPath(d[found[0]], path, v, budget)
	return d, err
}

// setEach changes each occurrence of a segment: with the same values, or with its own from a list.
func (d draft) setEach(name string, values any, budget *pipeline.Budget) (err error) {
	_, isList := values.([]any)
	for n, i := range d.indexes(make([]int, 0, 8), name, 0) {
		own := values
		if isList {
			own = partOf(values, component, n+1)
		}
		if d[i], err = withValues(d[i], own, budget); err != nil {
			return err
		}
	}
	return nil
}

// repeat replaces the occurrences of a segment of the example with one copy of the first for each row.
func (d draft) repeat(name string, rows []any, budget *pipeline.Budget) (draft, error) {
	repeated := make(draft, 0, len(d)+len(rows))
	for _, segment := range d {
		if !value.IsTruthy(value.Get(segment, name)) {
			repeated = append(repeated, segment)
			continue
		}
		for _, row := range rows {
			changed, err := withValues(segment, row, budget)
			if err == nil {
				err = budget.Add(segment)
			}
			if err != nil {
				return nil, err
			}
			repeated = append(repeated, changed)
		}
		rows = nil
	}
	return repeated, nil
}

func withValues(segment, values any, budget *pipeline.Budget) (_ any, err error) {
	for path, v := range value.AsObject(values).All() {
		if v == nil {
			continue
		}
		if segment, err = withPath(segment, path, v, budget); err != nil {
			return nil, err
		}
	}
	return segment, nil
}

// withPath rejects a copied field that has more levels than its destination.
func withPath(segment any, path string, v any, budget *pipeline.Budget) (any, error) {
	p, err := validPlace(path)
	if err != nil {
		return nil, err
	}
	if _, isRepeated := listOf(v, repetition); isRepeated && p.parts[repetition]+p.parts[component] > 0 {
		return nil, hasRepetitions.New("field", path)
	}
	isList := func(part any) bool { return value.AsList(part) != nil }
	if isList(v) && (p.parts[subcomponent] > 0 || p.parts[component] > 0 && slices.ContainsFunc(value.AsList(v), isList)) {
		return nil, hasComponents.New("field", path)
	}
	// The parts before the changed one may have to be added.
	if err := budget.Spend(value.SlotSize * (1 + p.parts[repetition] + p.parts[component] + p.parts[subcomponent])); err != nil {
		return nil, err
	}
	return withField(segment, p, v), nil
}

// withField adds no delimiters to empty an absent value.
func withField(segment any, p place, v any) any {
	fields := value.AsObject(value.Get(segment, p.name))
	old := fields.Get(p.field)
	if v == "" && value.Or(p.parts.of(old), "") == "" {
		return segment
	}
	return value.AsObject(segment).With(p.name, fields.With(p.field, withValue(old, p.parts, v, repetition)))
}

// withValue returns a copy of a field with another value in one of its parts.
func withValue(old any, numbers parts, v any, level int) any {
	if !slices.ContainsFunc(numbers[level:], func(number int) bool { return number > 0 }) {
		return v
	}
	list, isList := listOf(old, level)
	if !isList {
		list = []any{old}
	}
	number := max(numbers[level], 1)
	changed := make([]any, max(len(list), number))
	copy(changed, list)
	changed[number-1] = withValue(changed[number-1], numbers, v, level+1)
	if level == repetition && len(changed) == 1 {
		return changed[0]
	}
	for i, part := range changed {
		changed[i] = value.Or(part, "")
	}
	if level == repetition {
		return value.Of("repeat", changed)
	}
	return changed
}
