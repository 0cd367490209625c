package propose

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// This file changes which list has the records. The fields outside it are then those of $parent.

func isAround(path model.Path) bool { return path.ParentDepth() > 0 }

// levelsOf returns the path of the records, and of each element around them up to the document.
func levelsOf(records model.Path) []model.Path {
	levels := []model.Path{records}
	for end := range slices.Backward(records) {
		if end == 0 || records[end-1].List {
			levels = append(levels, records[:end])
		}
	}
	return levels
}

// inDocument returns the path that a field of some records has in their document.
func inDocument(records, path model.Path) model.Path {
	levels := levelsOf(records)
	depth := min(path.ParentDepth(), len(levels)-1)
	return slices.Concat(levels[depth], path[depth:])
}

// fromRecords is the inverse of [inDocument].
func fromRecords(records, path model.Path) (relative model.Path) {
	for _, level := range levelsOf(records) {
		if hasPrefix(path, level) {
			return append(relative, path[len(level):]...)
		}
		relative = append(relative, model.Segment{Name: model.ParentField})
	}
	return path
}

// SelectRecords is [Rebase] for a list that contains the known fields, or is among them. Any other list replaces the
// current one, and the paths stay as they are.
func SelectRecords(m *model.Model, records string) error {
	if m.Source.Records != "" {
		m.Source.Records = strings.TrimSuffix(m.Source.Records, "[]") + "[]"
	}
	old, name := pathOf(m.Source.Records), strings.TrimSuffix(records, "[]")
	if name == "" {
		return Rebase(m, "")
	}
	for _, list := range []string{name + "[]", name} {
		contains := func(f model.SourceField) bool { return hasPrefix(inDocument(old, pathOf(f.Path)), pathOf(list)) }
		if slices.ContainsFunc(m.Source.Fields, contains) {
			return Rebase(m, list)
		}
	}
	m.Source.Records = records
	return nil
}

// Rebase sets the list of records, and makes all paths relative to it.
func Rebase(m *model.Model, records string) error {
	old := pathOf(m.Source.Records)
	now, err := model.ParsePath(records)
	if err != nil {
		return err
	}
	r := rewriter(func(path model.Path) model.Path {
		if len(path) > 0 && strings.HasPrefix(path[0].Name, "$") && !isAround(path) {
			return path
		}
		if path = fromRecords(now, inDocument(old, path)); path.ParentDepth() == len(path) {
			return nil // a list around the records has one element for each
		}
		return path
	})
	m.Source.Records = records
	r.uses(m)
	r.fields(&m.Source)
	if !slices.Equal(old, now) {
		m.Sample = "" // its records have the old shape
	}
	if len(old) > len(now) && hasPrefix(old, now) {
		repeatTargets(m, old[len(now):])
	}
	return nil
}

// OwnFields omits the fields around the records that describe their input instead of them: those of an envelope, a header,
// a trailer or a response. They differ in each run, so only the user maps them.
func OwnFields(source model.Source, fields []model.SourceField) []model.SourceField {
	_, records := source.RecordsSetting()
	elements := listDepth(asList(pathOf(records))) - 1
	isDocument := source.Request == nil && (source.Format == "json" || source.Format == "xml")
	return slices.DeleteFunc(slices.Clone(fields), func(f model.SourceField) bool {
		if slices.Contains(envelopeTerms, f.Term) {
			return false
		}
		path := withoutRows(pathOf(f.Path))
		describesInput := !isDocument || slices.ContainsFunc(namesOf(path), isEnvelope)
		return isAround(path) && (path.ParentDepth() > elements && describesInput || listDepth(path) > 0)
	})
}
