package propose

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// WithTerms returns the fields of an EDI source with their usual names. Those that a step may not find are optional.
func WithTerms(m model.Model, fields []model.SourceField) []model.SourceField {
	fields = slices.Clone(fields)
	for i, f := range fields {
		path := pathOf(f.Path)
		if lastName(path) >= 0 {
			fields[i].Term = Terms[m.Source.Format][path[lastName(path)].Name]
		}
		mayBeMissing := func(s model.Step) bool {
			return s.List != nil && s.List.OnMissing == "empty" && slices.Contains(path, model.Segment{Name: "$" + s.Name})
		}
		fields[i].Optional = f.Optional || fields[i].Term != "" && slices.ContainsFunc(m.Steps, mayBeMissing)
	}
	return fields
}

// hasQuantity reports whether fields with their terms are those of an order or the like.
func hasQuantity(fields []model.SourceField) bool {
	return slices.ContainsFunc(fields, func(f model.SourceField) bool { return f.Term == "quantity" })
}

// isIndispensable reports whether a line is of no use without a field.
func isIndispensable(f model.SourceField) bool {
	return !f.Optional && slices.Contains([]string{"item_number", "quantity", "price"}, f.Term)
}

// pickedAt returns the index of the step that picked the segment of a path, or -1.
func pickedAt(path model.Path) int {
	i := slices.IndexFunc(path, func(s model.Segment) bool { return strings.HasPrefix(s.Name, "$") && s != groupRows[0] })
	if i < 0 || path[i].Name == model.ParentField || listDepth(path[i:]) > 0 {
		return -1
	}
	return i
}

// isOmittedTerm reports whether new targets omit a value of an order or the like.
func isOmittedTerm(f model.SourceField) bool {
	return slices.Contains(syntaxTerms, f.Term) || pickedAt(pathOf(f.Path)) >= 0 && slices.Contains(unpickedTerms, f.Term)
}

// withTerm returns the path of a field as if it had its usual name. A value of a picked segment is named after its step,
// as in buyer_name or delivery_date.
func withTerm(f model.SourceField) model.Path {
	path := pathOf(f.Path)
	if f.Term == "" {
		return path
	}
	picked := pickedAt(path)
	if picked < 0 {
		path[lastName(path)].Name = f.Term
		return path
	}
	var words []string
	for _, name := range namesOf(path[picked:]) {
		if step, isStep := strings.CutPrefix(name, "$"); isStep {
			words = append(words, strings.Split(step, "_")...)
		}
	}
	if !slices.Contains(qualifiedTerms, f.Term) {
		words = slices.Compact(append(words, strings.Split(f.Term, "_")...)) // net_price and price_basis give net_price_basis
	}
	return append(path[:picked], model.Segment{Name: strings.Join(words, "_")})
}
