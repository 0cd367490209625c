package propose

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// pathOf returns the empty path for invalid text, which the generator reports.
func pathOf(text string) model.Path {
	path, _ := model.ParsePath(text)
	return path
}

func hasPrefix(path, prefix model.Path) bool {
	return len(path) >= len(prefix) && slices.Equal(path[:len(prefix)], prefix)
}

func listDepth(path model.Path) int { return count(path, func(s model.Segment) bool { return s.List }) }

func namesOf(path model.Path) []string {
	var names []string
	for _, segment := range path {
		if !segment.List && segment.Name != "#text" {
			names = append(names, segment.Name)
		}
	}
	return names
}

// isSingle reports whether a path has one value for each element of the list each.
func isSingle(path, each model.Path) bool {
	if model.HL7Parent(segmentOf(path), each.HL7List()) {
		return true
	}
	for len(path) > 0 && !path[len(path)-1].List {
		path = path[:len(path)-1]
	}
	return hasPrefix(each, path)
}

func appendNew(list []string, values ...string) []string {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

func listsIn(fields []model.SourceField) []string {
	var lists []string
	for _, f := range fields {
		path := pathOf(f.Path)
		for i, segment := range path {
			if segment.List {
				lists = appendNew(lists, path[:i+1].String())
			}
		}
	}
	return lists
}

// envelopeName matches the normalized names that describe a page or an export instead of its content.
var envelopeName = regexp.MustCompile(`^(meta(data)?|links|pag(e|es|esize|ing|ination)|perpage|(next|prev|odata|xmlns|generated|exported).*|` +
	`total(count|pages|items|results|size)?|count|limit|offset|cursor|hasmore|ok|success|status|version|.*schemalocation)$`)

// Records proposes the list of records from the fields of a whole document. It returns nothing if the document has
// content outside the list, or if the target, which may be nil, needs the list for one of its own.
func Records(document []model.SourceField, target []model.Field) string {
	targetDepth := 0
	for _, f := range target {
		targetDepth = max(targetDepth, listDepth(pathOf(f.To)))
	}
	for _, text := range listsIn(document) {
		list, depth, outside := pathOf(text), 0, false
		if listDepth(list) > 1 {
			continue
		}
		for _, f := range document {
			if path := pathOf(f.Path); hasPrefix(path, list) {
				depth = max(depth, listDepth(path))
			} else if outside = !slices.ContainsFunc(namesOf(path), isEnvelope); outside {
				break
			}
		}
		if !outside && depth > targetDepth {
			return text
		}
	}
	return ""
}

func isEnvelope(name string) bool { return envelopeName.MatchString(normalize(name)) }

// Each proposes the list whose elements each produce a result: the one with which most of the target's fields find a
// source. For a target without fields, it is the first list if the record has only XML attributes outside it.
func Each(source []model.SourceField, target []model.Field) string {
	const maxTried = 20
	lists := listsIn(source)
	if len(target) == 0 && hasOrderResults(source) {
		return "OBX[]"
	}
	if len(target) == 0 && len(lists) > 0 && !slices.ContainsFunc(source, isHeaderElement) {
		return lists[0]
	}
	best, most := "", 0
	for _, list := range append([]string{""}, lists[:min(len(lists), maxTried)]...) {
		if mapped := count(Match(target, source, list), func(f model.Field) bool { return f.Value != nil }); mapped > most {
			best, most = list, mapped
		}
	}
	return best
}

// linesName matches the normalized name of a list that holds the lines of a document.
var linesName = regexp.MustCompile(`(line|item|position|pos|posten|zeile|row|detail|entr(y|ie)|record|transaction|booking)(s|en|n)?$`)

// Lines proposes the list whose elements become the rows of a table, with the fields of the header in each. It prefers
// a name such as lines or items. Another list counts only if anyName is set, because the addresses of a customer are not
// the reason for its record.
func Lines(source []model.SourceField, anyName bool) (lines string) {
	best := 0
	for _, list := range listsIn(source) {
		path := pathOf(list)
		names := namesOf(path)
		if listDepth(path) > 1 || strings.HasPrefix(list, "$") || len(names) == 0 {
			continue
		}
		score := count(source, func(f model.SourceField) bool { return hasPrefix(pathOf(f.Path), path) })
		if linesName.MatchString(normalize(names[len(names)-1])) {
			score += maxSourceFields
		} else if !anyName {
			continue
		}
		if score > best {
			lines, best = list, score
		}
	}
	return lines
}

func isMetadata(path string) bool { return strings.HasPrefix(path, "$meta.") }

func isHeaderElement(f model.SourceField) bool {
	return !isMetadata(f.Path) && listDepth(pathOf(f.Path)) == 0 && !strings.Contains(f.Path, "@")
}
