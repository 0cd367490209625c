package propose

import (
	"encoding/json"
	"regexp"

	"signalbox.internal/node/internal/integration/model"
)

var mailAddress = regexp.MustCompile(`^[^\s@]+@[^\s@]+\.[^\s@]+$`)

// Conditions proposes the settings of a condition for each field of records that has values, by its path. The type is
// the one that orders the values as users expect, even if the field is text, such as a number in quotes.
func Conditions(records []json.RawMessage, format string) map[string]model.Condition {
	var parsed []any
	for _, text := range records {
		if record, err := parseJSON(text); err == nil {
			parsed = append(parsed, record)
		}
	}
	w := walker{xml: format == "xml"}
	w.visit(parsed, nil, false)
	proposals := map[string]model.Condition{}
	for _, l := range w.leaves {
		if len(l.values) > 0 {
			proposals[withoutLists(l.path.String())] = model.Condition{Type: l.orderedType(), IgnoreCase: count(l.texts(), mailAddress.MatchString)*2 > len(l.values)}
		}
	}
	return proposals
}

// ConditionOn returns the proposal of [Conditions] for a field, also within the rows of a group. Without values, text
// is ordered as a number, because that rejects what it cannot order.
func ConditionOn(proposals map[string]model.Condition, f model.SourceField) model.Condition {
	path := pathOf(f.Path)
	if hasPrefix(path, groupRows) {
		path = path[len(groupRows):]
	}
	c, found := proposals[withoutLists(path.String())]
	switch {
	case f.Type != "" && f.Type != "text":
		return model.Condition{}
	case isMetadata(f.Path):
		return model.Condition{Type: "text"}
	case !found:
		return model.Condition{Type: "decimal"}
	}
	return c
}

// orderedType returns the type of more than half of the values, whatever the field's name suggests.
func (l leaf) orderedType() string {
	types := map[string]int{}
	for _, value := range l.values {
		types[valueType(value)]++
	}
	if types["datetime"] > 0 {
		types["datetime"] += types["date"]
	}
	for _, name := range []string{"datetime", "date", "time", "decimal"} {
		if types[name]*2 > len(l.values) {
			return name
		}
	}
	return "text"
}
