package hl7

import (
	"encoding/base64"
	"encoding/json"
	"hash/crc32"
	"slices"
	"strings"
)

// layoutPrefix starts the member "layout" of a message in JSON.
const layoutPrefix = "er7_"

// inPlaceSuffix is appended to that member by an integration, which changes segments without reordering them.
const inPlaceSuffix = "."

// layout records how a message was written, where its segments do not determine that. It has no
// copy of the values, so a field that a service deletes or the message log redacts is gone.
// Its JSON form is stored in topics and logs, and must stay readable.
type layout struct {
	Framed   bool   `json:"f,omitempty"` // the line ends are the sender's, not those of a file
	Prefix   string `json:"p,omitempty"` // blanks and a byte order mark before MSH
	Unicode  string `json:"u,omitempty"` // the encoding that a byte order mark has selected
	Charset  string `json:"c,omitempty"` // if MSH-18 does not name it
	Declared string `json:"d,omitempty"` // MSH-18; the other encodings apply while it is unchanged

	Variants variants        `json:"v,omitempty"`
	Segments []segmentLayout `json:"s,omitempty"`

	inPlace bool // see [inPlaceSuffix]
}

type segmentLayout struct {
	Name      string            `json:"n"`
	Sum       uint16            `json:"h,omitempty"` // tells segments of the same name apart
	Width     int               `json:"w,omitempty"` // the number of the last field, if that is empty
	End       *string           `json:"e,omitempty"` // unless it is one CR
	Spellings map[string]string `json:"t,omitempty"` // by [position.key]
}

func (s segmentLayout) isUnusual() bool { return s.Width > 0 || s.End != nil || s.Spellings != nil }

// mayChangeContent is false for the usual deviations: trailing field separators, CRLF, and no final line end.
func (s segmentLayout) mayChangeContent() bool {
	return s.Spellings != nil || s.End != nil && *s.End != "\r\n" && *s.End != ""
}

// pack returns the layout of a message as an opaque string; "" if the standard form is exact.
func (l layout) pack(m Message, d delimiters) string {
	if !slices.ContainsFunc(l.Segments, segmentLayout.isUnusual) {
		l.Segments = nil
		if l.Prefix+l.Charset == "" && l.Variants == nil {
			return ""
		}
	}
	count := map[string]int{}
	for _, s := range l.Segments {
		count[s.Name]++
	}
	for i, s := range l.Segments {
		if count[s.Name] > 1 {
			l.Segments[i].Sum = d.checksum(m.Segments[i])
		}
	}
	l.Declared = m.headerText(18)
	text, _ := json.Marshal(l) //nolint:errcheck // it has only strings and numbers
	return layoutPrefix + base64.RawURLEncoding.EncodeToString(text)
}

// unpackLayout reports false for an empty or unreadable layout.
func unpackLayout(packed string) (l layout, ok bool) {
	packed, l.inPlace = strings.CutSuffix(packed, inPlaceSuffix)
	text, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(packed, layoutPrefix))
	if err != nil || len(text) == 0 || json.Unmarshal(text, &l) != nil {
		return layout{}, false
	}
	return l, true
}

func (d delimiters) checksum(s Segment) uint16 {
	w := writer{delimiters: d}
	text, _ := w.appendSegment(nil, s) // formatting the message reports the error
	return uint16(crc32.ChecksumIEEE(text))
}

// match returns the layout of each segment, although segments may have been changed, added,
// removed or reordered. It pairs them by position and content, then by content, then by name.
func (l layout) match(segments []Segment, d delimiters) []segmentLayout {
	if matched := l.matchInOrder(segments); matched != nil {
		return matched
	}
	if l.fitsByPosition(segments) {
		return l.Segments
	}
	type key struct {
		name       string
		sum, index int
	}
	sums := make([]int, len(segments))
	for i, s := range segments {
		sums[i] = int(d.checksum(s))
	}
	matched, used := make([]segmentLayout, len(segments)), make([]bool, len(l.Segments))
	for _, reduce := range []func(key) key{
		func(k key) key { return k },
		func(k key) key { return key{name: k.name, sum: k.sum} },
		func(k key) key { return key{name: k.name} },
	} {
		free := map[key][]int{}
		for i, s := range l.Segments {
			k := reduce(key{s.Name, int(s.Sum), i})
			if !used[i] {
				free[k] = append(free[k], i)
			}
		}
		for i, s := range segments {
			if k := reduce(key{s.Name, sums[i], i}); matched[i].Name == "" && len(free[k]) > 0 {
				first := free[k][0]
				matched[i], used[first], free[k] = l.Segments[first], true, free[k][1:]
			}
		}
	}
	return matched
}

// fitsByPosition reports whether the segments have their recorded names, and all of one name were written alike.
// Their order then makes no difference, which saves the checksums.
func (l layout) fitsByPosition(segments []Segment) bool {
	if len(segments) != len(l.Segments) {
		return false
	}
	previous := map[string]segmentLayout{}
	for i, s := range l.Segments {
		other, repeated := previous[s.Name]
		if s.Name != segments[i].Name || repeated && !s.isLike(other) {
			return false
		}
		previous[s.Name] = s
	}
	return true
}

func (s segmentLayout) isLike(other segmentLayout) bool {
	sameEnd := s.End == other.End || s.End != nil && other.End != nil && *s.End == *other.End
	return sameEnd && s.Width == other.Width && s.Spellings == nil && other.Spellings == nil
}

// matchInOrder pairs segments that were changed in place, whose new checksums could equal those of others. It returns
// nil if only some occurrences of a name were added or removed.
func (l layout) matchInOrder(segments []Segment) []segmentLayout {
	if !l.inPlace {
		return nil
	}
	byName, seen := map[string][]segmentLayout{}, map[string]int{}
	for _, s := range l.Segments {
		byName[s.Name] = append(byName[s.Name], s)
	}
	matched := make([]segmentLayout, len(segments))
	for i, s := range segments {
		if n := seen[s.Name]; n < len(byName[s.Name]) {
			matched[i] = byName[s.Name][n]
		}
		seen[s.Name]++
	}
	for name, count := range seen {
		if byName[name] != nil && len(byName[name]) != count {
			return nil
		}
	}
	return matched
}

// standardizeLineEnds removes what belongs to a text file: the prefix, and line ends other than
// CR. With keepOpen, a message that has only CRs can remain without a final one.
func (l *layout) standardizeLineEnds(keepOpen bool) {
	l.Prefix, l.Unicode = "", ""
	for i, s := range l.Segments {
		if s.End != nil && (*s.End != "" || !keepOpen) {
			l.Segments[i].End, keepOpen = nil, false
		}
	}
}
