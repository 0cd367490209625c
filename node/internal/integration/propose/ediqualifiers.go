package propose

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/edi"
)

// Segments such as NAD and DTM get their meaning from a qualifier, their first value. This file proposes a list step
// for each meaning in a sample.

var (
	partyTags     = []string{"NAD", "N1"}
	qualifiedTags = append([]string{"DTM", "RFF", "REF", "QTY", "PRI", "MOA"}, partyTags...)
	// mainCodes has the qualifiers of a line's own quantity and price, by priority. An invoice can also state what was ordered.
	mainCodes = map[string][]string{"QTY": {"47", "12", "21"}, "PRI": {"AAA", "AAB"}}
	// companions has the value that completes another one, or changes its meaning, but that many samples lack.
	companions = map[string]model.SourceField{
		"PRI-1.2": {Path: "PRI-1.5", Type: "decimal"}, "IMD-3.4": {Path: "IMD-3.5", Type: "text"}, "NAD-4.1": {Path: "NAD-4.2", Type: "text"},
		"UNB-5.1": {Path: "UNB-11.1", Type: "text"}, "BIG-2.1": {Path: "BIG-7.1", Type: "text"},
		"QTY-1.2": {Path: "QTY-1.3", Type: "text"}, "PO1-4.1": {Path: "PO1-5.1", Type: "text"}, "IT1-4.1": {Path: "IT1-5.1", Type: "text"},
	}
)

func qualifierOf(tag string) string { return tag + "-1.1" }

// QualifierSteps prepares an order or the like for the messages after its sample. It marks each qualified segment as a list,
// declares the [companions], and inserts a step for each known qualifier before the existing steps, which it retains.
func QualifierSteps(m *model.Model, records []json.RawMessage) {
	if !hasQuantity(WithTerms(*m, m.Source.Fields)) {
		return
	}
	repeatQualified(m)
	m.Source.Fields = withLineDates(withCompanions(m.Source.Fields), m.Source)
	var messages []any
	for _, record := range records {
		if message, err := parseJSON(record); err == nil {
			messages = append(messages, message)
		}
	}
	var steps []model.Step
	for _, s := range qualifiedSegments(m.Source) {
		for _, step := range s.steps(messages) {
			if !slices.ContainsFunc(slices.Concat(m.Steps, steps), func(other model.Step) bool { return replaces(other, step) }) {
				steps = append(steps, step)
			}
		}
	}
	m.Steps = append(steps, m.Steps...)
}

// replaces reports whether a step has the name of a proposed one, or selects the same segment.
func replaces(step, proposed model.Step) bool {
	if step.Name == proposed.Name && step.Each == proposed.Each {
		return true
	}
	return step.List != nil && step.List.Where != nil && step.List.Where.Field == proposed.List.Where.Field &&
		step.List.Where.Value == proposed.List.Where.Value
}

// repeatQualified marks the qualified segments as lists, because the next message can have more of them.
func repeatQualified(m *model.Model) {
	for _, f := range slices.Backward(m.Source.Fields) { // inner ones first, because each one changes the paths below it
		path := pathOf(f.Path)
		around, name := path[:lastName(path)], path[lastName(path)].Name
		tag, names := strings.TrimSuffix(name, "-1.1"), namesOf(around)
		if slices.Contains(qualifiedTags, tag) && (len(names) == 0 || names[len(names)-1] != tag) {
			repeatEDISegment(m, slices.Concat(around, model.Path{{Name: tag}}))
		}
	}
}

func withCompanions(fields []model.SourceField) (all []model.SourceField) {
	for _, f := range fields {
		all = append(all, f)
		path := pathOf(f.Path)
		companion, exists := companions[path[lastName(path)].Name]
		path[lastName(path)].Name = companion.Path
		if exists && !hasElement(fields, path) {
			all = append(all, model.SourceField{Path: path.String(), Type: companion.Type, Optional: true})
		}
	}
	return all
}

// deliveryCodes has the qualifier of the delivery date for each type of order. A line's own overrides that of the header.
var deliveryCodes = map[string]string{"ORDERS": "2", "850": "002"}

// withLineDates declares the dates of an order's lines if its sample has none.
func withLineDates(fields []model.SourceField, source model.Source) []model.SourceField {
	dates := LineLoop(fields) + ".DTM[]"
	if deliveryCodes[source.MessageType] == "" || LineLoop(fields) == "" || slices.Contains(listsIn(fields), dates) {
		return fields
	}
	value := map[string]string{edi.EDIFACT: ".DTM-1.2", edi.X12: ".DTM-2.1"}[source.Format]
	return append(fields,
		model.SourceField{Path: dates + "." + qualifierOf("DTM"), Type: "text", Optional: true},
		model.SourceField{Path: dates + value, Type: "date", Optional: true},
	)
}

// qualifiedSegment is a list of segments in the message, in a line or in a party.
type qualifiedSegment struct {
	terms  map[string]string
	tag    string
	list   model.Path
	each   model.Path // the list around it, if any
	inLine bool
	usual  []string // the qualifiers that get a step even if the sample lacks them
}

// qualifiedSegments returns those of the parties first, because a party is picked with the results of earlier steps.
func qualifiedSegments(source model.Source) []qualifiedSegment {
	var ofParties, others []qualifiedSegment
	lines := pathOf(LineLoop(source.Fields))
	for _, text := range listsIn(source.Fields) {
		s := qualifiedSegment{terms: Terms[source.Format], list: pathOf(text)}
		s.tag, s.each = s.list[lastName(s.list)].Name, s.list[:lastName(s.list)]
		for len(s.each) > 0 && !s.each[len(s.each)-1].List {
			s.each = s.each[:len(s.each)-1]
		}
		s.inLine = len(lines) > 0 && slices.Equal(s.each, lines)
		if code := deliveryCodes[source.MessageType]; code != "" && text == lines.String()+".DTM[]" {
			s.usual = []string{code}
		}
		switch {
		case !slices.Contains(qualifiedTags, s.tag):
		case len(s.each) == 0 || s.inLine:
			others = append(others, s)
		case len(s.each) == 2 && slices.Contains(partyTags, s.each[0].Name):
			ofParties = append(ofParties, s)
		}
	}
	return append(ofParties, others...)
}

// steps returns a step for each known qualifier that identifies one segment. Only the quantity and the price of a line are
// required, and only if each line of the sample has them.
func (s qualifiedSegment) steps(messages []any) (steps []model.Step) {
	codes := slices.Clone(s.usual)
	var byParent [][]string
	for _, parent := range valuesAt(messages, namesOf(s.each)) {
		var own []string
		for _, value := range valuesAt([]any{parent}, append(namesOf(s.list[len(s.each):]), qualifierOf(s.tag))) {
			if code, isText := value.(string); isText {
				own = append(own, code)
			}
		}
		codes, byParent = appendNew(codes, own...), append(byParent, own)
	}
	main := s.mainCode(codes)
	for _, code := range codes {
		list := &model.List{
			From: s.list.String(), Pick: "only", OnMissing: "empty",
			Where: &model.Condition{Field: s.list.String() + "." + qualifierOf(s.tag), Is: "equal", Value: code},
		}
		if code == main && !slices.ContainsFunc(byParent, func(own []string) bool { return !slices.Contains(own, code) }) {
			list.OnMissing = ""
		}
		repeats := slices.ContainsFunc(byParent, func(own []string) bool { return count(own, func(c string) bool { return c == code }) > 1 })
		if name := s.stepName(code, code == main); name != "" && (code == main || !repeats) {
			steps = append(steps, model.Step{Name: name, Each: s.each.String(), List: list})
		}
	}
	return steps
}

// mainCode returns the qualifier of a line's own quantity or price, or "" for other segments. Without a usual one, it is the first.
func (s qualifiedSegment) mainCode(codes []string) string {
	if !s.inLine || mainCodes[s.tag] == nil || lastName(s.list) > len(s.each) {
		return ""
	}
	for _, code := range slices.Concat(mainCodes[s.tag], codes) {
		if slices.Contains(codes, code) {
			return code
		}
	}
	return ""
}

// stepName returns "" for a qualifier that needs no step.
func (s qualifiedSegment) stepName(code string, isMain bool) string {
	term := s.terms[qualifierOf(s.tag)+"="+code]
	switch {
	case isMain && (term == "" || s.tag == "QTY"):
		return s.terms[s.tag+"-1.2"]
	case term == "" || term == "reference_date": // each reference can have such a date
		return ""
	case s.inLine && mainCodes[s.tag] == nil: // the header can have the same
		return "line_" + strings.TrimPrefix(term, "line_")
	}
	return term
}

// valuesAt returns all values at the end of some names, through any lists.
func valuesAt(values []any, names []string) []any {
	for _, name := range names {
		var members []any
		for _, value := range values {
			if o, _ := value.(object); o.get(name) != nil {
				members = append(members, o.get(name))
			}
		}
		values = flatten(members)
	}
	return values
}
