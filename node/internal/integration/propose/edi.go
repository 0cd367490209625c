package propose

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/library/edi"
)

// usualLoops has the loops of each type of message in their order. A dot nests one under the previous entry of the level
// above. They are proposed even if the sample lacks them, so that a later allowance or tax is not read as a line's amount.
var usualLoops = map[string]string{
	"ORDERS": tradeLoops, "ORDRSP": tradeLoops, "ORDCHG": tradeLoops,
	"INVOIC": "NAD TAX CUX PAT PYT TDT TOD ALC LIN .PAC .LOC .TAX .NAD .ALC UNS .TAX .ALC",
	"DESADV": "NAD TOD TDT EQD CPS .PAC .LIN ..PCI ..LOC ..QVR UNS CNT",
	"850":    "SAC N9 N1 PO1 .SAC .N1 .SLN CTT", "855": "SAC N9 N1 PO1 .SAC .ACK .N1 .SLN CTT",
	"810": "N1 ITD DTM FOB IT1 .SAC .SLN .N1 TDS .SAC CTT",
	"856": "HL .N1 CTT",
}

const (
	tradeLoops = "NAD TAX CUX PAT PYT TDT TOD ALC LIN .PAC .LOC .TAX .NAD .ALC .SCC UNS .ALC"
	// otherLoops are proposed for other types, as far as their sample has them.
	otherLoops = "NAD TDT EQD GID DOC CPS LIN .SEQ UNS N1 HL .NM1 .CLM LX .CLP INS ENT .RMR PO1 IT1 CTT"
)

var (
	// lineTags start the lines of a document.
	lineTags = []string{"LIN", "PO1", "IT1", "HL"}
	// listTags are lists even if the sample has one.
	listTags = append([]string{"NAD", "N1", "CPS", "ALC", "SAC"}, lineTags...)
	// coreTags are the segments without which a message is of no use. All others are optional.
	coreTags = append([]string{"BGM", "QTY", "PRI", "BEG", "BIG", "BSN"}, lineTags...)
)

// Loops proposes the type and the layout for the first message of a sample. The type is empty if others differ.
func Loops(format, charset string, sample []byte) (messageType string, lines []model.Line) {
	messages, err := edi.NewReader(bytes.NewReader(sample), format, charset, len(sample))
	var first edi.Message
	var tags []string
	for err == nil {
		var m edi.Message
		if m, err = messages.Next(); err != nil {
			break
		}
		if first.Text == "" {
			first, messageType = m, m.Type
		}
		if m.Type != first.Type {
			messageType = ""
			continue
		}
		for segment := range strings.Lines(m.Text) {
			tags = appendNew(tags, edi.Tag(segment))
		}
	}
	if first.Text == "" {
		return "", nil
	}
	return messageType, loopsOf(usualLoops[first.Type], tags)
}

// loopsOf omits a top-level loop with others under it if the sample lacks it, and moves those up.
func loopsOf(usual string, tags []string) (lines []model.Line) {
	var parents []string // by level; empty for one that is omitted
	for entry := range strings.FieldsSeq(cmp.Or(usual, otherLoops)) {
		line := model.Line{Name: strings.TrimLeft(entry, ".")}
		parents = parents[:len(entry)-len(line.Name)]
		for _, parent := range parents {
			line.Under = cmp.Or(parent, line.Under)
		}
		isListed := slices.ContainsFunc(lines, func(l model.Line) bool { return l.Name == line.Name && l.Under == line.Under })
		if isListed || !slices.Contains(tags, line.Name) && (usual == "" || line.Name == "CPS") {
			parents = append(parents, "")
			continue
		}
		lines, parents = append(lines, line), append(parents, line.Name)
	}
	return inSampleOrder(lines, tags)
}

// inSampleOrder follows a sender whose header has another order than the standard.
func inSampleOrder(lines []model.Line, tags []string) []model.Line {
	end := slices.IndexFunc(lines, func(l model.Line) bool { return l.Under != "" })
	firstLine := slices.IndexFunc(tags, func(tag string) bool { return slices.Contains(lineTags, tag) })
	var places []int
	var present []model.Line
	for i, l := range lines[:max(end-1, 0)] {
		if slices.Contains(tags[:max(firstLine, 0)], l.Name) {
			places, present = append(places, i), append(present, l)
		}
	}
	slices.SortFunc(present, func(a, b model.Line) int { return slices.Index(tags, a.Name) - slices.Index(tags, b.Name) })
	for i, place := range places {
		lines[place] = present[i]
	}
	return lines
}

// visitEDI lists the values of messages by the paths that users write.
func (w *walker) visitEDI(messages []any, source model.Source) {
	w.repeated = listsIn(source.Fields)
	for _, k := range layout.New(source.Layout).Kinds {
		w.lists = append(w.lists, namesOf(k.Path()))
	}
	w.visit(messages, nil, false)
	for i, l := range w.leaves {
		tag, _, _ := strings.Cut(l.path[lastName(l.path)].Name, "-")
		w.leaves[i].path, w.leaves[i].optional = l.path.WithoutTag(), l.optional || !slices.Contains(coreTags, tag)
	}
}

// isUsualList reports whether a path is that of a loop that usually repeats.
func (w *walker) isUsualList(path model.Path) bool {
	if len(w.lists) == 0 || len(path) == 0 || !slices.Contains(listTags, path[len(path)-1].Name) {
		return false
	}
	return slices.ContainsFunc(w.lists, func(names []string) bool { return slices.Equal(names, namesOf(path)) })
}

// ediType follows the term, because identifiers look like numbers. A date can have a time in the next message.
func (l leaf) ediType(format string) string {
	isTime := func(text string) bool { return hl7Time.MatchString(text) && len(text) != len("yyMMddHHmm") }
	switch term, texts := Terms[format][l.path[lastName(l.path)].Name], l.texts(); {
	case slices.Contains(numberTerms, term):
		return "decimal"
	case !slices.Contains(dateTerms, term) || count(texts, isTime) < len(texts):
		return "text"
	case IsDateColumn(texts):
		return "date"
	}
	return "datetime"
}

// LineLoop returns the list that has the lines of an EDI document, or "".
func LineLoop(source []model.SourceField) string {
	for _, list := range listsIn(source) {
		if names := namesOf(pathOf(list)); list[0] != '$' && len(names) > 0 && slices.Contains(lineTags, names[len(names)-1]) {
			return list
		}
	}
	return ""
}

// repeatEDISegment marks a segment as a list. Its path is that of its loop, followed by its tag.
func repeatEDISegment(m *model.Model, segment model.Path) {
	around, tag := segment[:len(segment)-1], segment[len(segment)-1].Name
	list := asList(segment)
	r := rewriter(func(path model.Path) model.Path {
		if len(path) <= len(around) || !hasPrefix(path, around) || hasPrefix(path, list) {
			return path
		}
		switch rest := path[len(around):]; {
		case strings.HasPrefix(rest[0].Name, tag+"-"):
			return slices.Concat(list, rest)
		case rest[0].Name == tag:
			return slices.Concat(list, rest[1:])
		}
		return path
	})
	r.uses(m)
	r.fields(&m.Source)
}
