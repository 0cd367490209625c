package loop

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/response"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const notRepeated = "; a resend does not repeat the request; {advice}"

var (
	responseTooLarge = reject.Reason{
		Code: "response_too_large",
		Text: "{target}: the request succeeded, but its response is too large (the limits are {limit} characters in the fields that are used, and max_answer)" + notRepeated,
	}
	responseNotStored = reject.Reason{Code: "response_not_stored", Text: "{target}: the request succeeded, but its response was not stored" + notRepeated}
	responseLacks     = reject.Reason{Code: "response_field", Text: "{target}: the request succeeded, but its response lacks the field {field} ({found})" + notRepeated}
	exampleLacks      = reject.Reason{Code: "example_field", Text: "the example response of {target} lacks the field {field}; add it to the example"}
	noRequest         = reject.Reason{
		Code: "response_absent",
		Text: "{response}.{field} has no value, because {target} sent no request for it; set a default, or give both targets the same condition",
	}

	nameEscaper = strings.NewReplacer(`\`, `\\`, `.`, `\.`, `[`, `\[`)
	pathName    = regexp.MustCompile(`(?:\\.|[^\\.\[\]])+`)
	escapedRune = regexp.MustCompile(`\\(.)`)
)

// earlyTarget returns a target as it is mapped before any request. The results of a late one are provisional.
func earlyTarget(t pipeline.Target) pipeline.Target {
	if t.Late == nil {
		return t
	}
	t.Writer.CheckPreview, t.Map = nil, t.Late.Early
	if t.Map == nil {
		t.Writer.Check, t.Map, t.Conditional = nil, unknownResults, false
	}
	return t
}

// unknownResults stands for those of a target of which nothing is known before the response. A table can read its key.
func unknownResults(*pipeline.Run, any, *pipeline.Meta) ([]any, error) {
	return []any{value.Of("key", value.Of())}, nil
}

// isFinalKey reports whether the key of a table's provisional result is already the final one.
func isFinalKey(t *pipeline.Target, key any) bool {
	return t.Late == nil || t.Late.Early != nil && !strings.Contains(value.JSON(key), pipeline.PendingValue)
}

// lateMapping maps the targets that use a response, once the record has it. It writes nothing.
type lateMapping struct {
	run     *pipeline.Run
	targets []pipeline.Target
	metaOf  func(*pipeline.Item) *pipeline.Meta
	// supplied is the operator's $responses: values by the name of the response and, for a list, by the number of the request.
	supplied any
	// failsMessage means that a rejection fails the whole message, so the record cannot be corrected alone.
	failsMessage bool
}

// producerOf returns the index of the last target whose response a late one needs, or -1.
func (m *lateMapping) producerOf(index int) int {
	late := m.targets[index].Late
	return slices.IndexFunc(m.targets, func(t pipeline.Target) bool { return late != nil && t.Name == late.After })
}

// dependentsOf returns the indexes of the targets that can be mapped once a target has responded.
func (m *lateMapping) dependentsOf(producer int) (indexes []int) {
	for index := range m.targets {
		if m.producerOf(index) == producer {
			indexes = append(indexes, index)
		}
	}
	return indexes
}

// usedOf returns the paths that later targets read in a target's response.
func (m *lateMapping) usedOf(producer int) (paths [][]string) {
	for _, t := range m.targets {
		if t.Late != nil {
			paths = append(paths, t.Late.Reads[m.targets[producer].Response.Field]...)
		}
	}
	return paths
}

// mapItem replaces the provisional results of a target. If it returns a problem, they are unchanged.
func (m *lateMapping) mapItem(item *pipeline.Item, index int, budget *pipeline.Budget) (*store.Problem, error) {
	if len(item.Results[index]) == 0 {
		return nil, nil
	}
	results, err := m.resultsOf(item, index)
	if err == nil {
		item.Results[index] = results
		return nil, budget.AddAll(results)
	}
	return m.run.ProblemOf(m.explained(item, err), targetStage(m.targets[index].Name), item.Line)
}

func (m *lateMapping) resultsOf(item *pipeline.Item, index int) ([]any, error) {
	t := &m.targets[index]
	for i := 0; t.Otherwise && i < index; i++ {
		if m.targets[i].Conditional && len(item.Results[i]) > 0 {
			return nil, nil
		}
	}
	record, err := m.recordOf(item, m.producerOf(index))
	if err != nil {
		return nil, err
	}
	results, err := t.Map(m.run, record, m.metaOf(item))
	if err != nil {
		return nil, err
	}
	return results, checkResults(m.run, &t.Writer, results, m.run.Preview)
}

// mapWithExamples maps the valid items of a preview, in which each request gets the example as its response.
func (m *lateMapping) mapWithExamples(items []*pipeline.Item) (err error) {
	budget := m.run.Memory.Batch()
	for producer, t := range m.targets {
		if t.Response == nil {
			continue
		}
		var document any
		if t.Response.Example != "" {
			if document, err = value.Parse([]byte(t.Response.Example)); err != nil {
				return err
			}
		}
		example := &store.Response{Text: value.JSON(response.FieldsOf(document, 200, "https://api.example.com/items/1001"))}
		for _, item := range items {
			if err := m.mapWithExample(item, producer, example, &budget); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *lateMapping) mapWithExample(item *pipeline.Item, producer int, example *store.Response, budget *pipeline.Budget) error {
	if item.Results == nil {
		return nil
	}
	if item.Responses == nil {
		item.Responses = map[int][]*store.Response{}
	}
	item.Responses[producer] = slices.Repeat([]*store.Response{example}, len(item.Results[producer]))
	for _, index := range m.dependentsOf(producer) {
		problem, err := m.mapItem(item, index, budget)
		if err != nil {
			return err
		}
		if item.Problem == nil {
			item.Problem = problem
		}
	}
	if item.Problem != nil || hasNoResults(item.Results) {
		item.Results = nil
	}
	return nil
}

// recordOf returns the record with the responses of the targets up to last. A record or element without a request gets null.
func (m *lateMapping) recordOf(item *pipeline.Item, last int) (any, error) {
	record := item.Record
	for producer, t := range m.targets[:last+1] {
		if t.Response == nil {
			continue
		}
		values, err := m.responsesOf(item, producer)
		var selected []any
		isSelective := len(values) > 0 && t.Response.Selected != nil
		if isSelective {
			selected, err = t.Response.Selected(m.run, record, m.metaOf(item))
		}
		if err != nil {
			return nil, err
		}
		record, err = field.AddField(record, t.Response.Each, t.Response.Field, func(any) (any, error) {
			if isSelective && !value.IsTruthy(shift(&selected)) {
				return value.Null, nil
			}
			return value.Or(shift(&values), value.Null), nil
		})
		if err != nil {
			return nil, err
		}
	}
	return record, nil
}

// shift removes and returns the first element of a list, or nil.
func shift(list *[]any) (first any) {
	if len(*list) > 0 {
		first, *list = (*list)[0], (*list)[1:]
	}
	return first
}

// responsesOf returns the response to each request of an item.
func (m *lateMapping) responsesOf(item *pipeline.Item, producer int) ([]any, error) {
	values := make([]any, len(item.Results[producer]))
	for j := range values {
		var err error
		if values[j], err = m.responseAt(item, producer, j); err != nil {
			return nil, err
		}
	}
	return values, nil
}

func (m *lateMapping) responseAt(item *pipeline.Item, producer, request int) (any, error) {
	t := &m.targets[producer]
	supplied := value.Get(m.supplied, t.Response.Field[1:])
	if len(t.Response.Each) > 0 {
		supplied = memberOf(supplied, strconv.Itoa(request+1))
	}
	var stored *store.Response
	if all := item.Responses[producer]; request < len(all) {
		stored = all[request]
	}
	if stored != nil && stored.Text != response.TooLarge {
		fields, err := value.Parse([]byte(stored.Text))
		return response.Merged(fields, supplied), err
	}
	used := m.usedOf(producer)
	if supplied != nil || len(used) == 0 {
		return value.Or(supplied, value.Of()), nil
	}
	paths := mapped(used, func(names []string) string { return strings.Join(mapped(names, nameEscaper.Replace), ".") })
	paths = slices.DeleteFunc(paths, func(path string) bool { return path == "" })
	if stored == nil {
		return nil, m.unusable(responseNotStored, producer, request, paths)
	}
	return nil, m.unusable(responseTooLarge, producer, request, paths, "limit", response.MaxStored)
}

// memberOf returns a field of an object, or the element of a list whose index a name is.
func memberOf(parent any, name string) any {
	list, isList := parent.([]any)
	if i, err := strconv.Atoi(name); isList && err == nil && i >= 0 && i < len(list) {
		return list[i]
	}
	return value.Get(parent, name)
}

// unusable rejects a record until the operator supplies the values of a response at some paths.
func (m *lateMapping) unusable(reason reject.Reason, producer, request int, paths []string, params ...any) error {
	t := &m.targets[producer]
	start := "$responses." + t.Response.Field[1:]
	if len(t.Response.Each) > 0 {
		start += "." + strconv.Itoa(request+1)
	}
	advice := "correct the integration, or supply the value as " + start + " in a correction"
	if m.failsMessage {
		advice = "correct the integration, or remove the record from the input"
	}
	rejection := reason.New(append(params, "target", t.Name, "advice", advice)...)
	if !m.run.Preview {
		rejection.Fields = mapped(paths, func(path string) string { return start + "." + path })
	}
	return rejection
}

// explained describes an error that concerns a response. That is not a change of the input.
func (m *lateMapping) explained(item *pipeline.Item, cause error) error {
	producerOf := func(names ...string) int {
		return slices.IndexFunc(m.targets, func(t pipeline.Target) bool { return t.Response != nil && slices.Contains(names, t.Response.Field) })
	}
	isOfResponse := func(path string) bool { return producerOf(strings.Split(path, ".")...) >= 0 }
	if e := reject.As(cause); e != nil && e.Kind == reject.ShapeChanged && slices.ContainsFunc(e.Fields, isOfResponse) {
		plain := *e
		plain.Kind, plain.Fields = reject.Plain, nil
		return &plain
	}
	absent, ok := errors.AsType[*field.AbsentValue](cause)
	if !ok || producerOf(absent.Field) < 0 {
		return cause
	}
	producer := producerOf(absent.Field)
	responses, err := m.responsesOf(item, producer)
	request := slices.IndexFunc(responses, func(one any) bool { return lacks(one, absent.Path) })
	switch name := m.targets[producer].Name; {
	case err != nil:
		return err
	case request < 0:
		return noRequest.New("response", absent.Field, "field", absent.Path, "target", name)
	case m.run.Preview:
		return exampleLacks.New("target", name, "field", absent.Path)
	}
	found := reject.Phrase{"it is empty"}
	if names := filtered(value.AsObject(responses[request]).Keys(), func(name string) bool { return !strings.HasPrefix(name, "$") }); len(names) > 0 {
		found = reject.Phrase{"it has ", reject.Content(strings.Join(names[:min(len(names), 20)], ", "))}
	}
	return m.unusable(responseLacks, producer, request, []string{absent.Path}, "field", absent.Path, "found", found)
}

// lacks reports whether any value at a path, as integration.yaml writes it, is absent or blank.
func lacks(fields any, path string) bool {
	values := []any{fields}
	for _, name := range pathName.FindAllString(path, -1) {
		var below []any
		for _, parent := range values {
			switch member := memberOf(parent, escapedRune.ReplaceAllString(name, "$1")).(type) {
			case []any:
				below = append(below, member...)
			default:
				below = append(below, value.Or(member, nil))
			}
		}
		values = below
	}
	return slices.ContainsFunc(values, func(v any) bool {
		text, isText := v.(string)
		return v == nil || isText && value.Trim(text) == ""
	})
}
