package propose

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"signalbox.internal/node/internal/integration/model"
)

// normalize removes case, accents and punctuation.
func normalize(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsNumber(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFKD.String(name))
}

// endings returns the joined names of each end of a path, longest first: buyer.name matches buyer_name, and then name.
func endings(path model.Path) []string {
	var all []string
	for names := namesOf(path); len(names) > 0; names = names[1:] {
		if ending := normalize(strings.Join(names, "")); ending != "" {
			all = append(all, ending)
		}
	}
	return all
}

type candidate struct {
	path     string
	rank     int // the lowest wins
	repeated bool
	lists    int // the number of its lists outside each
}

// rankFor prefers a repeated field that is in as many lists as a field of the target.
func (c candidate) rankFor(target model.Path) int {
	if c.repeated && c.lists == listDepth(target) {
		return c.rank - 100
	}
	return c.rank
}

// candidatesOf indexes source fields by their endings. It prefers repeated ones, which only a list of the target
// accepts, then those in the lists of each from the innermost, the results of steps, and the least nested ones. Metadata
// is last.
func candidatesOf(source []model.SourceField, each model.Path) map[string][]candidate {
	index := map[string][]candidate{}
	for _, f := range source {
		path := pathOf(f.Path)
		c := candidate{path: f.Path, rank: len(path), repeated: !isSingle(path, each)}
		switch {
		case c.repeated:
			c.rank, c.lists = c.rank-10_000, listDepth(targetPath(path, each))
		case listDepth(path) > 0:
			c.rank -= 100 * listDepth(path)
		case len(path) == 1 && strings.HasPrefix(f.Path, "$"):
			c.rank = 0
		case f.Path == "$meta.key" || f.Path == "$meta.line" || f.Path == "$meta.date": // columns with these names usually mean something else
			continue
		case isMetadata(f.Path):
			c.rank += 100
		case isAround(path) && slices.ContainsFunc(namesOf(path), isEnvelope):
			continue
		}
		for _, ending := range appendNew(endings(path), slices.Concat(endings(withTerm(f)), endings(pathOf(f.Term)))...) {
			index[ending] = append(index[ending], c)
		}
	}
	return index
}

// bestMatch returns nothing for a tie. The last name of an incidental field is not enough for a match outside a list.
func bestMatch(target model.Path, index map[string][]candidate, incidental bool) string {
	all := endings(target)
	for i, ending := range all {
		fitting := slices.DeleteFunc(slices.Clone(index[ending]), func(c candidate) bool {
			if c.repeated {
				return listDepth(target) == 0
			}
			return incidental && i == len(all)-1
		})
		slices.SortFunc(fitting, func(a, b candidate) int { return cmp.Compare(a.rankFor(target), b.rankFor(target)) })
		if len(fitting) > 1 && fitting[0].rankFor(target) == fitting[1].rankFor(target) {
			return ""
		}
		if len(fitting) > 0 {
			return fitting[0].path
		}
	}
	return ""
}

// Match returns a copy of target in which each unmapped field has the source with the best matching name, if any.
func Match(target []model.Field, source []model.SourceField, each string) []model.Field {
	index, fields := candidatesOf(source, pathOf(each)), slices.Clone(target)
	for i, f := range fields {
		if f.Value != nil {
			continue
		}
		path := pathOf(f.To)
		// An API description has many optional objects, whose id or name is not the record's own.
		incidental := !f.Needed && (len(f.Groups) > 0 || f.Declared != "" && len(namesOf(path)) > 2)
		if from := bestMatch(path, index, incidental); from != "" {
			fields[i].Value = &model.Value{From: from}
		}
	}
	return fields
}

// Key returns the first of a table's unique keys whose columns are all mapped.
func Key(fields []model.Field, unique [][]string) []string {
	isMapped := func(column string) bool {
		return slices.ContainsFunc(fields, func(f model.Field) bool {
			return f.Value != nil && slices.Equal(pathOf(f.To), model.Path{{Name: column}})
		})
	}
	for _, key := range unique {
		if count(key, isMapped) == len(key) {
			return key
		}
	}
	return nil
}

// FromSource returns a mapped field for each source field other than metadata. They are columns with distinct names,
// or with nested they have the source's structure, including its lists.
func FromSource(source []model.SourceField, each string, nested bool) []model.Field {
	var fields []model.Field
	used, list := map[string]bool{}, pathOf(each)
	hasTerms := hasQuantity(source)
	for _, f := range source {
		path := pathOf(f.Path)
		if isMetadata(f.Path) || len(fields) == maxTargetFields || !nested && !isSingle(path, list) {
			continue
		}
		isCode := hasTerms && (f.Term == "" && path[lastName(path)].Name[0] != '$' || isOmittedTerm(f))
		if isCode || hasPrefix(list, groupRows) && isInRows(f.Path, source) {
			continue
		}
		if nested && isParent(f.Path, source) { // an XML element with text and attributes
			path = append(path, model.Segment{Name: "value"})
		}
		if f.Term != "" {
			path = withTerm(f)
		}
		to := targetPath(path[path.ParentDepth():], list)
		if !nested {
			if len(to) == 2 && to[1].Name == "base64" { // a binary column
				to = to[:1]
			}
			to = columnName(namesOf(to), used)
		}
		for used[strings.ToLower(to.String())] {
			to[lastName(to)].Name += "_"
		}
		used[strings.ToLower(to.String())] = true
		fields = append(fields, model.Field{
			To: to.String(), Value: &model.Value{From: f.Path}, Type: cmp.Or(f.Type, "text"), Guessed: f.Type == "integer" || f.Type == "decimal",
			Required: isIndispensable(f),
		})
	}
	return fields
}

// isInRows reports whether a field of a group is only the first of the values that its rows have.
func isInRows(path string, source []model.SourceField) bool {
	inRows := groupRows.String() + "." + path
	return slices.ContainsFunc(source, func(f model.SourceField) bool { return f.Path == inRows })
}

func lastName(path model.Path) int {
	i := len(path) - 1
	for i >= 0 && path[i].List {
		i--
	}
	return i
}

// targetPath removes the lists of each, and the marks of attributes and steps.
func targetPath(path, each model.Path) model.Path {
	if hasPrefix(each, groupRows) && hasPrefix(path, groupRows) {
		path, each = path[len(groupRows):], each[len(groupRows):]
	}
	var to model.Path
	for i, segment := range path {
		if !segment.List || !hasPrefix(each, path[:i+1]) {
			segment.Name = cmp.Or(strings.TrimLeft(segment.Name, "@$#"), segment.Name)
			to = append(to, segment)
		}
	}
	if lastName(to) < 0 {
		return slices.Insert(to, 0, model.Segment{Name: "value"})
	}
	return to
}

func columnName(names []string, used map[string]bool) model.Path {
	const maxBytes = 60 // PostgreSQL truncates a name after 63
	var column model.Path
	for _, parts := range []int{1, 2} {
		name := strings.Join(names[max(len(names)-parts, 0):], "_")
		column = model.Path{{Name: cmp.Or(strings.TrimSpace(strings.ToValidUTF8(name[:min(len(name), maxBytes)], "")), "value")}}
		if !used[strings.ToLower(column.String())] {
			break
		}
	}
	return column
}
