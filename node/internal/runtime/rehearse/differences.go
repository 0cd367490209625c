package rehearse

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/node/wire/rehearsalapi"
)

// differenceKey groups the differences of a sample.
type differenceKey struct{ target, field, kind string }

func keyOf(d Difference) differenceKey { return differenceKey{d.Target, d.Field, d.Kind} }

// findings collects the result of one comparison.
type findings struct {
	list           []Difference
	seen           map[differenceKey]bool
	records        map[differenceKey]int // how many records have each difference
	lastRecord     map[differenceKey]int
	record         int // numbers the records that are being compared
	count          int // also of those that are not listed
	omission       omission
	err            error
	upToFirstWrite bool
	onlyRead       bool
}

// place is the position of a value in the results.
type place struct {
	target, field string
	line          int
	record        int  // one-based number of an integration's record; 0 for anything else
	setting       bool // the field is a setting
	ordered       bool // the order of members matters, as in XML
}

func (p place) member(name string) place {
	if p.field != "" {
		name = p.field + "." + name
	}
	p.field = name
	return p
}

// absent stands for the value that one version lacks.
type absent struct{}

// add lists the first difference of each group. A rejection is always listed, because it decides the outcome.
func (f *findings) add(at place, kind string, before, after any) {
	f.count++
	key := differenceKey{at.target, at.field, kind}
	f.countRecord(key, at.record)
	if f.seen[key] || len(f.list) >= maxDifferences && kind != rehearsalapi.NowRejected {
		return
	}
	if f.seen == nil {
		f.seen = map[differenceKey]bool{}
	}
	f.seen[key] = true
	f.list = append(f.list, Difference{Target: at.target, Field: at.field, Kind: kind, Line: at.line, Setting: at.setting, Before: exampleOf(before), After: exampleOf(after)})
}

// countRecord counts a record once for a difference, even if several of its values have that.
func (f *findings) countRecord(key differenceKey, record int) {
	if record == 0 || f.lastRecord[key] == record {
		return
	}
	if f.records == nil {
		f.records, f.lastRecord = map[differenceKey]int{}, map[differenceKey]int{}
	}
	if f.seen[key] || len(f.list) < maxDifferences || key.kind == rehearsalapi.NowRejected {
		f.records[key]++
		f.lastRecord[key] = record
	}
}

// nextRecord returns the number for the place of another record.
func (f *findings) nextRecord() int {
	f.record++
	return f.record
}

func exampleOf(value any) json.RawMessage {
	if value == (absent{}) {
		return nil
	}
	return encode(value)
}

// omit records the first part that cannot be compared.
func (f *findings) omit(reason, detail string) {
	if f.omission.reason == "" {
		f.omission = omission{reason, detail}
	}
}

// mask removes the changed values that also vary between two runs of each version. A random part can hide a real
// difference in the same value, so the sample is then not equal either.
func (f *findings) mask(current, proposed *findings) {
	if len(f.list) >= maxDifferences {
		return // an unlisted difference may be real
	}
	f.list = slices.DeleteFunc(f.list, func(d Difference) bool {
		varies := d.Kind == rehearsalapi.Changed && current.seen[keyOf(d)] && proposed.seen[keyOf(d)]
		if varies {
			f.omit(rehearsalapi.ReasonRandom, d.Field)
		}
		return varies
	})
}

func (f *findings) result() Result {
	for i, d := range f.list {
		f.list[i].Records = f.records[keyOf(d)]
	}
	r := Result{Reason: f.omission.reason, Detail: f.omission.detail, Err: f.err, Differences: f.list, UpToFirstWrite: f.upToFirstWrite, OnlyRead: f.onlyRead}
	switch {
	case slices.ContainsFunc(f.list, func(d Difference) bool { return d.Kind == rehearsalapi.NowRejected }):
		r.Outcome = Rejected
	case len(f.list) > 0:
		r.Outcome = Different
	case r.Reason == "":
		r.Outcome = Equal
	}
	return r
}

// compareJSON compares two documents, of which nil is absent.
func (f *findings) compareJSON(at place, before, after json.RawMessage) {
	if !bytes.Equal(before, after) {
		f.compareValues(at, decoded(before), decoded(after))
	}
}

// decoded retains the digits of numbers. Text that it cannot decode becomes a string.
func decoded(text json.RawMessage) any {
	if text == nil {
		return absent{}
	}
	value, err := ordered.Decode(text)
	if err != nil {
		return string(text)
	}
	return value
}

func (f *findings) compareValues(at place, before, after any) {
	switch b := before.(type) {
	case *ordered.Object:
		if a, ok := after.(*ordered.Object); ok {
			f.compareObjects(at, b, a)
			return
		}
	case []any:
		if a, ok := after.([]any); ok {
			at.field += "[]"
			f.compareLists(at, b, a)
			return
		}
	case string:
		if a, ok := after.(string); ok && a != b && f.compareDocuments(at, b, a) {
			return
		}
	}
	switch {
	case reflect.DeepEqual(before, after):
	case before == absent{}:
		f.add(at, rehearsalapi.Added, before, after)
	case after == absent{}:
		f.add(at, rehearsalapi.Removed, before, after)
	default:
		f.add(at, rehearsalapi.Changed, before, after)
	}
}

func (f *findings) compareObjects(at place, before, after *ordered.Object) {
	var orderBefore, orderAfter []string // of the common members
	for name, b := range before.All() {
		a, ok := after.Get(name)
		if ok {
			orderBefore = append(orderBefore, name)
		} else {
			a = absent{}
		}
		f.compareValues(at.member(name), b, a)
	}
	for name, a := range after.All() {
		if _, ok := before.Get(name); ok {
			orderAfter = append(orderAfter, name)
		} else {
			f.add(at.member(name), rehearsalapi.Added, absent{}, a)
		}
	}
	if at.ordered && !slices.Equal(orderBefore, orderAfter) {
		f.add(at.member(fieldOrder), rehearsalapi.Changed, orderBefore, orderAfter)
	}
}

// fieldOrder is the field of a difference in the order of elements, records or targets.
const fieldOrder = "(order)"

// compareLists pairs elements by position. It skips those that only the longer list has, so that they do not shift the rest.
func (f *findings) compareLists(at place, before, after []any) {
	for len(before) > 0 && len(after) > 0 {
		for range surplusBefore(before, after) {
			f.compareValues(at, before[0], absent{})
			before = before[1:]
		}
		for range surplusBefore(after, before) {
			f.compareValues(at, absent{}, after[0])
			after = after[1:]
		}
		f.compareValues(at, before[0], after[0])
		before, after = before[1:], after[1:]
	}
	for _, b := range before {
		f.compareValues(at, b, absent{})
	}
	for _, a := range after {
		f.compareValues(at, absent{}, a)
	}
}

// surplusBefore returns the number of additional elements in longer that precede the first one of shorter.
func surplusBefore(longer, shorter []any) int {
	const lookahead = 100
	for i := range min(len(longer)-len(shorter), lookahead) + 1 {
		if reflect.DeepEqual(longer[i], shorter[0]) {
			return i
		}
	}
	return 0
}

// compareDocuments compares two texts by their fields. It returns false if they have none, or differ in another way.
func (f *findings) compareDocuments(at place, before, after string) bool {
	b, format := parseDocument(before)
	a, formatAfter := parseDocument(after)
	if format == "" || format != formatAfter {
		return false
	}
	count := f.count
	at.ordered = format == "xml"
	f.compareValues(at, b, a)
	return f.count > count
}

var formText = regexp.MustCompile(`^[\w.%\[\]+-]+=[^&=\s]*(&[\w.%\[\]+-]+=[^&=\s]*)+$`)

// parseDocument returns the fields of JSON, XML or a URL-encoded form. For other text, format is empty.
func parseDocument(text string) (value any, format string) {
	var err error
	switch trimmed := strings.TrimSpace(text); {
	case strings.HasPrefix(trimmed, "{"), strings.HasPrefix(trimmed, "["):
		format = "json"
		value, err = ordered.Decode([]byte(trimmed))
	case strings.HasPrefix(trimmed, "<"):
		format = "xml"
		value, err = xmlmap.Parse([]byte(trimmed), xmlmap.ParseOptions{Unicode: true})
	case formText.MatchString(text):
		format = "form"
		value, err = parseForm(text)
	}
	if err != nil {
		return nil, ""
	}
	return value, format
}

func parseForm(text string) (*ordered.Object, error) {
	values, err := url.ParseQuery(text)
	fields := ordered.Of()
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if list := values[name]; len(list) == 1 {
			fields.Set(name, list[0])
		} else {
			fields.Set(name, list)
		}
	}
	return fields, err
}
