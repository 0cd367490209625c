package editor

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	payloadrecords "signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/wire/integrationapi"
)

// Analyze proposes the source's settings and fields for a sample, and compares the fields with the model's.
func (e Editor) Analyze(ctx context.Context, in integrationapi.AnalyzeRequest) (integrationapi.Analysis, error) {
	out := integrationapi.Analysis{Model: in.Model, Questions: []model.Problem{}, Lists: []string{}, Added: []string{}, Removed: []string{}}
	for _, from := range slices.Sorted(maps.Keys(in.Rename)) {
		if err := rename(&out.Model, from, in.Rename[from]); err != nil {
			return out, invalid("rename: %v", err)
		}
	}
	if in.Records != nil {
		if out.Error = reason(propose.SelectRecords(&out.Model, *in.Records)); out.Error != "" {
			return out, nil
		}
	}
	switch {
	case !isEmpty(in.Sample):
		out.Error = reason(e.analyze(ctx, in, &out))
	case len(in.Rename) == 0 && in.Records == nil:
		out.Error = "the sample is empty; provide one with at least one record"
	}
	return out, nil
}

func rename(m *model.Model, from, to string) error {
	if to == from+"[]" {
		return propose.Repeat(m, from)
	}
	return propose.Rename(m, from, to)
}

func (e Editor) analyze(ctx context.Context, in integrationapi.AnalyzeRequest, out *integrationapi.Analysis) error {
	source, s := &out.Model.Source, withExampleReadings(&out.Model.Source, in.Sample)
	if err := checkSample(*source, s); err != nil {
		return err
	}
	e.detect(ctx, in, s, out)
	if source.Format == "fixed" && source.Columns == "" && len(source.Layout) == 0 {
		const message = "the columns cannot be marked on this sample; provide the file itself, and choose its character set"
		out.Questions = append(out.Questions, model.Problem{At: "source.layout", Code: "fixed_columns", Message: message})
		return nil
	}
	out.Questions = append(out.Questions, impliedPlaces("source.layout", source.Format, source.Layout, out.Lines)...)
	if err := judgePasted(*source, s); err != nil {
		return err
	}
	records, found, err := e.fieldsOf(ctx, *source, s)
	if err != nil {
		return err
	}
	if repeated := propose.Compare(source.Fields, found.Fields).Repeated; len(repeated) > 0 && s.Records == "" && len(source.Layout) == 0 {
		for _, path := range slices.Backward(repeated) { // inner lists first, because each one changes the paths below it
			if err := propose.Repeat(&out.Model, path); err != nil {
				return err
			}
		}
		if records, found, err = e.fieldsOf(ctx, *source, s); err != nil {
			return err
		}
	}
	if s.Fetch && source.Query != nil {
		e.applyColumnTypes(ctx, *source, records, found)
	}
	if source.Format != "bytes" { // the handle of a blob is valid only in its call
		out.Records = string(toJSON(records[:min(len(records), 100)]))
	}
	if len(source.Fields) > 0 {
		difference := propose.Compare(source.Fields, found.Fields)
		out.Added, out.Removed, out.Renamed = append(out.Added, difference.Added...), append(out.Removed, difference.Missing...), difference.Renamed
	}
	sampled := slices.Clone(found.Fields)
	source.Fields = mergeSourceFields(source.Fields, found.Fields, out.Removed)
	followLayout(source, sampled)
	if in.Steps {
		propose.QualifierSteps(&out.Model, records)
		propose.SkipRepeatedFile(&out.Model)
	}
	if out.Renamed != nil {
		addUnrepaired(out)
	}
	source.Decimal, source.DateFormat = cmp.Or(source.Decimal, found.Decimal), cmp.Or(source.DateFormat, found.DateFormat)
	out.Questions = append(out.Questions, questions(*source, found)...)
	return nil
}

// detect lists the sheets and lists of a sample. For a new one, it also proposes how it is read.
func (e Editor) detect(ctx context.Context, in integrationapi.AnalyzeRequest, s integrationapi.Sample, out *integrationapi.Analysis) {
	source, content, isNew := &out.Model.Source, s.Content, in.Detect
	if isNew || source.Format == "" {
		detectFormat(source, s)
	}
	var fetched response
	if isNew || in.Layout || hasLines(*source) || slices.Contains([]string{"xlsx", "fixed"}, source.Format) {
		fetched = e.responseOf(ctx, *source, s)
	}
	if len(fetched.Content) > 0 {
		content = fetched.Content
	}
	choose := isNew && len(source.Fields) == 0
	if choose {
		detectDownload(source, fetched)
	}
	if out.Sheets = sheetsOf(content); choose && len(content) != rehearse.MaxSample && !slices.Contains(out.Sheets, source.Sheet) {
		source.Sheet = proposeSheet(content)
	}
	if proposeLayout(content, choose, in.Layout, out); hasLines(*source) {
		out.Lists = append(out.Lists, repeatingLines(*source)...)
	} else if choose && !source.NoHeader {
		source.Skip = cmp.Or(source.Skip, propose.Skip(source.Format, source.Charset, source.Sheet, content))
	}
	if hasDocuments(*source) && s.Records == "" {
		out.Lists = append(out.Lists, e.findLists(ctx, &out.Model, s, choose)...)
	}
	if choose {
		e.proposePaging(ctx, source, s, fetched)
	}
}

// addUnrepaired adds to a comparison the fields that an earlier sample removed, but that are still in use.
func addUnrepaired(out *integrationapi.Analysis) {
	var unknown []model.SourceField
	for _, p := range generate.Validate(out.Model) {
		path := strings.TrimPrefix(p.Args["path"], rowsPrefix)
		if p.Code == "field_unknown" && !strings.HasSuffix(path, "[]") && !slices.Contains(out.Removed, path) {
			unknown, out.Removed = append(unknown, model.SourceField{Path: path}), append(out.Removed, path)
		}
	}
	if len(unknown) == 0 {
		return
	}
	difference := propose.Compare(unknown, propose.Unused(&out.Model))
	maps.Copy(out.Renamed, difference.Renamed)
	for _, path := range difference.Added {
		if !slices.Contains(out.Added, path) {
			out.Added = append(out.Added, path)
		}
	}
}

var (
	plainExtension = regexp.MustCompile(`\.\w{1,10}$`)
	plainPattern   = regexp.MustCompile(`^(\*\.\w+)?$`)
)

// detectFormat sets what the name and the bytes of a sample suggest. It retains formats that cannot be recognized.
func detectFormat(source *model.Source, s integrationapi.Sample) {
	wholeMail := source.Channel["transport"] == "imap" && (isMail(s) || source.Attachments == "")
	repair := s.Message != "" && len(source.Fields) > 0 // the input may be an error page
	if len(s.Content) == 0 || source.Channel == nil || wholeMail || repair {
		return
	}
	format := propose.Format(s.Name, s.Content)
	isUnmarked := source.Format == "fixed" && source.Columns == "" && len(source.Fields) == 0 && propose.Delimited(string(s.Content)) != nil
	if format != source.Format && (isUnmarked || !slices.Contains([]string{"bytes", "fixed", "lines", "text"}, source.Format)) {
		source.Format, source.Records, source.Delimiter, source.Sheet, source.Charset = format, "", "", "", ""
		source.Fields, source.Skip, source.Layout, source.MessageType = nil, 0, nil, ""
	}
	if slices.Contains([]string{"csv", "fixed", "lines", "text"}, source.Format) {
		source.Charset = cmp.Or(source.Charset, propose.Charset(s.Content))
	}
	extension := cmp.Or(plainExtension.FindString(s.Name), "."+source.Format)
	if source.Format != format && s.Name == "" || len(source.Fields) > 0 {
		return
	}
	file, _ := source.Channel["file"].(object)
	if pattern, ok := file["pattern"].(string); ok && plainPattern.MatchString(pattern) {
		file["pattern"] = "*" + extension
	}
	if source.Attachments != "" && plainPattern.MatchString(source.Attachments) {
		source.Attachments = "*" + extension
	}
}

func sheetsOf(content []byte) (names []string) {
	sheets, _ := xlsx.Sheets(bytes.NewReader(content), int64(len(content))) //nolint:errcheck // other content has no sheets
	for _, sheet := range sheets {
		names = append(names, sheet.Name)
	}
	return names
}

// proposeSheet returns nothing for a single sheet with data, whose name may then change.
func proposeSheet(content []byte) string {
	names, err := payloadrecords.CandidateSheets(io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content))), payloadrecords.Options{})
	if err != nil || len(names) < 2 {
		return ""
	}
	return names[0]
}

func hasDocuments(source model.Source) bool {
	return source.Request != nil && source.Format == "" || source.Query == nil && (source.Format == "json" || source.Format == "xml")
}

// findLists returns the lists of the whole document, and optionally chooses the one with the records.
func (e Editor) findLists(ctx context.Context, m *model.Model, s integrationapi.Sample, choose bool) []string {
	whole := clone(*m).Source
	whole.Records, whole.Fields = "", nil
	if whole.Request != nil {
		whole.Request.Records, whole.Request.Paging, whole.Request.AllowPartial = "", nil, true
	}
	documents, found, err := e.fieldsOf(ctx, whole, s) // after an error, reading the records reports the cause
	if err != nil || !choose || len(documents) > 1 {
		return found.Lists
	}
	if request := m.Source.Request; request != nil {
		request.Records = cmp.Or(request.Records, widestList(found.Fields))
		return found.Lists
	}
	var fields []model.Field
	for _, t := range m.Targets {
		fields = append(fields, t.Fields...)
	}
	m.Source.Records = cmp.Or(m.Source.Records, propose.Records(found.Fields, fields))
	return found.Lists
}

// widestList returns the outermost list that has the most fields, or "". Links and errors are no records.
func widestList(fields []model.SourceField) (widest string) {
	counts := map[string]int{}
	for _, f := range fields {
		if name, _, ok := strings.Cut(f.Path, "[]."); ok && !isLinkList(fields, name) && name != "errors" {
			list := name + "[]"
			if counts[list]++; counts[list] > counts[widest] {
				widest = list
			}
		}
	}
	return widest
}

func isLinkList(fields []model.SourceField, name string) bool {
	isRelation := func(f model.SourceField) bool { return f.Path == name+"[].rel" || f.Path == name+"[].relation" }
	return strings.HasSuffix(strings.TrimSuffix(name, "s"), "link") && slices.ContainsFunc(fields, isRelation)
}

func (e Editor) fieldsOf(ctx context.Context, source model.Source, s integrationapi.Sample) (records []json.RawMessage, found propose.Sample, err error) {
	if records, err = e.read(ctx, source, s); err == nil {
		found, err = propose.Analyze(records, source)
	}
	if source.Query != nil {
		found.Fields = propose.WholeColumns(found.Fields, source.Fields)
	}
	return records, found, err
}

// read returns the first records of a sample, whatever their fields are. There is at least one.
func (e Editor) read(ctx context.Context, source model.Source, s integrationapi.Sample) ([]json.RawMessage, error) {
	source.Fields, source.OnEmpty, source.Position, source.AllParents = nil, "", withoutField(source.Position), true
	data, err := e.run(ctx, model.Model{Version: model.Version, Source: source}, s)
	switch {
	case err != nil:
		return nil, err
	case data.Source.Count > data.Counts.Rejected:
		return data.Source.Records, nil
	case len(data.Rejected) > 0:
		return nil, fmt.Errorf("line %d: %s", data.Rejected[0].Line, data.Rejected[0].Reason)
	}
	return nil, errors.New("the sample has no records; check the format and the list of records, or provide another sample")
}

// mergeSourceFields returns the sample's fields, and the stored ones that it lacks but that were not removed, such as
// optional ones. Stored fields retain their settings.
func mergeSourceFields(stored, found []model.SourceField, removed []string) []model.SourceField {
	for _, old := range stored {
		switch i := slices.IndexFunc(found, func(f model.SourceField) bool { return f.Path == old.Path }); {
		case i < 0 && !slices.Contains(removed, old.Path):
			found = append(found, old)
		case i >= 0:
			found[i].Type, found[i].Optional = cmp.Or(old.Type, found[i].Type), old.Optional
			found[i].Read, found[i].Doc = old.Read, old.Doc
		}
	}
	return found
}

func questions(source model.Source, found propose.Sample) (open []model.Problem) {
	if found.AmbiguousDecimal && source.Decimal == "" {
		open = append(open, model.Problem{At: "source.decimal", Code: "ambiguous_decimal", Message: "the sample's numbers do not show the decimal mark; choose point or comma"})
	}
	if found.AmbiguousDate && source.DateFormat == "" {
		open = append(open, model.Problem{At: "source.date_format", Code: "ambiguous_date", Message: "the sample's dates do not show whether the day or the month is first; enter a format such as dd/MM/yyyy"})
	}
	for i, f := range source.Fields {
		at, args := fmt.Sprintf("source.fields.%d.read", i), map[string]string{"path": f.Path}
		switch {
		case f.Read == "" && slices.Contains(found.Undecided, f.Path):
			message := fmt.Sprintf("the sample's columns have different notations, and %s does not show its own; choose it", f.Path)
			open = append(open, model.Problem{At: at, Code: "ambiguous_column", Message: message, Args: args})
		case f.Read != "" && slices.Contains(found.Deviating, f.Path):
			message := fmt.Sprintf("%s has another notation than the sample's other columns, and is read with its own; check that this is no typing error", f.Path)
			open = append(open, model.Problem{At: at, Code: "column_notation", Message: message, Args: args, Warning: true})
		}
	}
	if found.Truncated {
		open = append(open, model.Problem{At: "source.fields", Code: "fields_truncated", Message: "the sample has more fields than can be listed; remove those that you do not need from it", Warning: true})
	}
	return open
}
