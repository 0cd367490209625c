package propose

import (
	"fmt"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// visitHL7 lists the first repetition of each field. A field is optional if a message lacks its segment.
func (w *walker) visitHL7(messages []any, stored []model.SourceField) {
	var names []string
	occurrences, present := map[string][]any{}, map[string]int{}
	for _, message := range messages {
		o, _ := message.(object)
		seen := map[string]bool{}
		for _, element := range flatten([]any{o.get("segments")}) {
			segments, _ := element.(object)
			for _, segment := range segments {
				name := segment.name
				if !seen[name] {
					names, seen[name] = appendNew(names, name), true
					present[name]++
				}
				var record object
				fields, _ := segment.value.(object)
				for _, field := range fields {
					record = appendHL7(record, name+"-"+field.name, field.value)
				}
				occurrences[name] = append(occurrences[name], record)
			}
		}
	}
	for _, name := range names {
		first := len(w.leaves)
		w.visit(occurrences[name], nil, false)
		repeated := len(occurrences[name]) > present[name] || segmentsAsList(stored, name)
		for i := first; i < len(w.leaves); i++ {
			w.leaves[i].optional = present[name] < len(messages)
			if repeated {
				w.leaves[i].path = slices.Concat(model.Path{{Name: name}, {List: true}}, w.leaves[i].path)
			}
		}
	}
}

func appendHL7(record object, name string, value any) object {
	switch value := value.(type) {
	case object:
		if repetitions, _ := value.get("repeat").([]any); len(repetitions) > 0 {
			return appendHL7(record, name, repetitions[0])
		}
		return appendHL7(record, name, value.get("escaped"))
	case []any:
		for i, component := range value {
			record = appendHL7(record, fmt.Sprintf("%s.%d", name, i+1), component)
		}
		return record
	}
	if isBlank(value) || name == "MSH-1" || name == "MSH-2" {
		return record
	}
	return append(record, member{name, value})
}

var (
	hl7Time = regexp.MustCompile(`^\d{8}(\d\d){0,3}(\.\d+)?([-+]\d{4})?$`)
	// An identifier can look like a timestamp, so the field's position decides.
	hl7TimeFields = regexp.MustCompile(`^(MSH-7|EVN-[236]|PID-(7|29|33)|PV1-4[45]|ORC-9|OBR-([678]|14|22)|OBX-14|DG1-5)(\.1)?$`)
)

func (l leaf) hl7Type() string {
	switch name := l.path[len(l.path)-1].Name; {
	case !hl7TimeFields.MatchString(name) || count(l.texts(), hl7Time.MatchString) < len(l.values):
		return "text"
	case name == "PID-7" && !slices.ContainsFunc(l.texts(), func(text string) bool { return len(text) > len("yyyyMMdd") }):
		return "date"
	}
	return "datetime"
}
