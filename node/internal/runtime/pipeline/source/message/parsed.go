package message

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload"
	evidence "signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/source/reader"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	noList    = reject.Reason{Code: "list_missing", Kind: reject.ShapeChanged, Text: "the input has no {path}"}
	otherList = reject.Reason{Code: "list_renamed", Kind: reject.ShapeChanged, Text: "the input has no {path}, but {others}{advice}"}
	partial   = reject.Reason{Code: "list_partial", Text: "{reason}"}
)

// readParsed reads what the channel has parsed. Its max_body limits that, so a batch needs no limit in bytes.
func (s *source) readParsed(run *pipeline.Run, input any, emit Emit) error {
	if !run.Preview {
		if err := reader.CheckKeys(run.RawInput); err != nil {
			return err
		}
	}
	if err := s.requireComplete(run, input); err != nil {
		return err
	}
	if s.Format == payload.HL7 && !s.ExactHL7 {
		input = withoutLayout(input)
	}
	all, err := s.selectRecords(run, input)
	if err == nil {
		err = s.checkCallNotation(run, len(all))
	}
	if err != nil {
		return err
	}
	if !s.Parent.IsZero() {
		return s.emitNested(input, all, emit)
	}
	for part := range slices.Chunk(all, pipeline.BatchSize) {
		records := asObjects(part, s.Format)
		if err := emit(&pipeline.Batch{Records: records, Changed: s.checkRecords(records), IsWhole: len(all) <= pipeline.BatchSize}); err != nil {
			return err
		}
	}
	return nil
}

// emitNested emits the records in the elements of a document's outermost list, with the fields around them.
func (s *source) emitNested(document any, elements []any, emit Emit) error {
	var all []parent.Record
	around, err := s.Parent.OfDocument(document, s.Records)
	skipped := 0
	for i := 0; i < len(elements) && err == nil; i++ {
		before := len(all)
		if all, err = s.Parent.Expand(all, elements[i], around); len(all) == before {
			skipped++
		}
	}
	if err != nil {
		return err
	}
	if len(all) == 0 && skipped > 0 {
		return emit(&pipeline.Batch{Records: []any{}, Skipped: skipped})
	}
	for part := range slices.Chunk(all, pipeline.BatchSize) {
		batch := &pipeline.Batch{Errors: map[int]string{}, Skipped: skipped, IsWhole: len(all) <= pipeline.BatchSize}
		for i, record := range part {
			batch.Records = append(batch.Records, record.Value)
			if record.Err != nil {
				batch.Errors[i] = record.Err.Error()
			}
		}
		batch.Records, skipped = asObjects(batch.Records, s.Format), 0
		if err := emit(batch); err != nil {
			return err
		}
	}
	return nil
}

// checkCallNotation checks a parsed input. Even in a single record, the values that contradict a notation can be in
// elements that a condition skips.
func (s *source) checkCallNotation(run *pipeline.Run, records int) error {
	isConfigured := func(column notation.Column) bool { return column.Read != evidence.Plain }
	if len(s.notations) == 0 || records <= 1 && !slices.ContainsFunc(s.notations, isConfigured) {
		return nil
	}
	input, err := reader.OpenCall(run, s.Records)
	if err != nil {
		return err
	}
	return s.checkNotation(run, input, "")
}

// requireComplete fails if the parsed input of a mirror says that its list is partial.
func (s *source) requireComplete(run *pipeline.Run, input any) error {
	if !run.Mirrors || len(s.Records) == 0 {
		return nil
	}
	found := verdict.Judge(verdict.Response{Body: value.Append(nil, input)}, verdict.Expectation{Role: verdict.Input, Records: s.Records})
	if found.Reason != "" {
		return partial.New("reason", found.Reason)
	}
	run.NoteDoubt(found.Doubt)
	return nil
}

// withoutLayout removes the layout of an HL7 message, which only a relay needs. In other integrations, it would count
// as a field.
func withoutLayout(input any) any {
	if _, ok := value.Get(input, "layout").(string); !ok {
		return input
	}
	return value.AsObject(input).Without("layout")
}

// selectRecords returns the records of a parsed document.
func (s *source) selectRecords(run *pipeline.Run, document any) ([]any, error) {
	v := document
	for i, name := range s.Records {
		parent := value.AsObject(v)
		if !parent.Has(name) {
			return nil, s.absentList(run, v, i)
		}
		if err := field.RequireOneSpelling(parent, name); err != nil {
			return nil, err
		}
		v = parent.Get(name)
	}
	switch list, isList := v.([]any); {
	case isList:
		return list, nil
	case !value.IsMissing(v):
		return []any{v}, nil
	case len(s.Records) == 0 && run.IsJob:
		return []any{value.Of()}, nil
	}
	return nil, nil
}

// absentList describes a parent that lacks the name at an index of the path. It returns nil if that means no records.
func (s *source) absentList(run *pipeline.Run, parent any, index int) error {
	const maxListed = 10
	others := slices.DeleteFunc(slices.Clone(value.AsObject(parent).Keys()), func(key string) bool { return strings.HasPrefix(key, "@") })
	if value.AsObject(parent) == nil && value.IsTruthy(parent) {
		others = []string{"#text"}
	}
	advice := ""
	if s.Format == payload.XML && index > 0 { // XML has no empty lists, so only other content shows that the element was renamed
		if len(others) == 0 || run.AllowEmpty {
			return nil
		}
		advice = "; if that means no records, set source.on_empty to skip"
	}
	path, whole := strings.Join(s.Records[:index+1], "."), strings.Join(s.Records, ".")
	if len(others) == 0 {
		return noList.New("path", path).WithFields(whole)
	}
	listed := reject.Content(strings.Join(others[:min(len(others), maxListed)], ", "))
	return otherList.New("path", path, "others", listed, "advice", advice).WithFields(whole)
}

var (
	textRecord  = value.NewShape("text")
	valueRecord = value.NewShape("value")
)

// asObjects gives a name to each record that is a single value or a list.
func asObjects(values []any, format string) []any {
	isNoObject := func(v any) bool { return value.AsObject(v) == nil }
	if format == payload.CSV || format == payload.XLSX || !slices.ContainsFunc(values, isNoObject) {
		return values
	}
	shape := valueRecord
	if format == payload.Text || format == payload.Lines {
		shape = textRecord
	}
	objects := slices.Clone(values)
	for i, v := range values {
		if isNoObject(v) {
			objects[i] = shape.New([]any{v})
		}
	}
	return objects
}
