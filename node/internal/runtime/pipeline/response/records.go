package response

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// maxListedFields limits the fields of a response that an error names.
const maxListedFields = 20

// GetOptions describe a GET request that returns JSON.
type GetOptions struct {
	Connection string `json:"connection"`
	Path       string `json:"path,omitzero"`
	// Records is the list in the response. By default, the response is the list or the only record.
	Records pipeline.Path `json:"records,omitzero"`
	// AllowPartial accepts a response that announces further records, or reports an error in addition to its records.
	AllowPartial bool `json:"allowPartial,omitzero"`
	// Parent is zero unless the records get $parent. Its inner lists are then those of Records.
	Parent parent.Settings `json:"parent,omitzero"`
}

// ValuesAt returns the values at a path, with nil for each absent one. Null has no values below it.
func ValuesAt(body any, path pipeline.Path) []any {
	values := []any{body}
	for _, part := range path {
		name, isName := part.(string)
		below := make([]any, 0, len(values))
		for _, v := range values {
			switch list, isList := v.([]any); {
			case v == value.Null:
			case isName:
				below = append(below, member(v, name))
			case isList:
				below = append(below, list...)
			default:
				below = append(below, v)
			}
		}
		values = below
	}
	return values
}

// member returns a field of an object, or the element of a list whose index is the name.
func member(v any, name string) any {
	list, isList := v.([]any)
	if !isList {
		return value.Get(v, name)
	}
	if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(list) && strconv.Itoa(i) == name {
		return list[i]
	}
	return nil
}

// BodyOf returns the JSON of a response whatever its media type, null for status 204, or else nil.
func BodyOf(options GetOptions, r *Response) any {
	if r.Status == http.StatusNoContent {
		return value.Null
	}
	body := r.JSON
	if body == nil {
		var err error
		if body, err = value.Parse([]byte(r.Text)); err != nil {
			return nil
		}
	}
	if len(options.Records) > 0 && options.Records[0] == "entry" && value.Get(body, "resourceType") == "Bundle" {
		return value.Of("entry", []any{}).Merge(value.AsObject(body)) // FHIR omits an empty list
	}
	return body
}

// outline returns a body without the elements of its list, so that the verdict does not parse them again.
func outline(v any, names []string) (rest any, omitted int) {
	if len(names) == 0 {
		if list, isList := v.([]any); isList {
			return []any{}, len(list)
		}
		return v, 0
	}
	inner, omitted := outline(value.Get(v, names[0]), names[1:])
	if omitted == 0 {
		return v, 0
	}
	return value.AsObject(v).With(names[0], inner), omitted
}

// namesOf returns the names in a path.
func namesOf(path pipeline.Path) []string {
	names := make([]string, 0, len(path))
	for _, part := range path {
		if name, ok := part.(string); ok {
			names = append(names, name)
		}
	}
	return names
}

// ReadRecords returns the records in body, the result of [BodyOf], unless the verdict on the response forbids that.
func ReadRecords(run *pipeline.Run, options GetOptions, r *Response, body any, expected verdict.Expectation) ([]any, verdict.Verdict, error) {
	outermost := options.Records
	if i := slices.Index(outermost, pipeline.Each); i >= 0 {
		outermost = outermost[:i]
	}
	expected.Records, expected.AllowPartial = namesOf(outermost), options.AllowPartial
	judged := &Response{Status: r.Status, Headers: r.Headers, JSON: body, Text: r.Text}
	if r.OK() {
		judged.JSON, judged.omitted = outline(body, expected.Records)
	}
	v, err := Judge(run, options.Connection, judged, expected)
	if err != nil {
		return nil, v, err
	}
	if v.Empty {
		return []any{}, v, nil
	}
	if body == nil {
		const format = "the response is not valid JSON (its type is %s); check the path and the credentials"
		return nil, v, APIFailure(options.Connection, fmt.Sprintf(format, cmp.Or(r.Headers["content-type"], "missing")), nil)
	}
	if options.Parent.IsZero() {
		records, err := recordsIn(run, options, body)
		return records, v, err
	}
	options.Records = outermost
	records, err := nestedRecordsIn(run, options, body)
	return records, v, err
}

// nestedRecordsIn is [recordsIn] for records that get the fields around them. options has the outermost list.
func nestedRecordsIn(run *pipeline.Run, options GetOptions, body any) ([]any, error) {
	elements, err := recordsIn(run, options, body)
	if err != nil {
		return nil, err
	}
	var nested []parent.Record
	around, err := options.Parent.OfDocument(body, namesOf(options.Records))
	for i := 0; i < len(elements) && err == nil; i++ {
		nested, err = options.Parent.Expand(nested, elements[i], around)
	}
	records := make([]any, len(nested))
	for i, record := range nested {
		records[i], err = record.Value, cmp.Or(err, record.Err)
		if value.AsObject(record.Value) == nil {
			records[i] = valueShape.New([]any{record.Value})
		}
	}
	if err != nil {
		return nil, APIFailure(options.Connection, "cannot read the response: "+err.Error(), nil)
	}
	return records, nil
}

var valueShape = value.NewShape("value")

func recordsIn(run *pipeline.Run, options GetOptions, body any) ([]any, error) {
	path := options.Records
	if len(path) == 0 || path[len(path)-1] != pipeline.Each {
		path = append(slices.Clip(path), pipeline.Each)
	}
	records := ValuesAt(body, path)
	for i, record := range records {
		switch record.(type) {
		case nil:
			name, fields := strings.Join(namesOf(path), "."), run.Shown(strings.Join(firstKeys(body), ", "))
			return nil, APIFailure(options.Connection, fmt.Sprintf("the response has no list %s; its fields are: %s", name, fields), nil)
		case *value.Object, []any:
		default:
			records[i] = valueShape.New([]any{record})
		}
	}
	return records, nil
}

// firstKeys returns the first keys of an object, or the first indexes of a list.
func firstKeys(body any) []string {
	if o := value.AsObject(body); o != nil {
		return o.Keys()[:min(o.Len(), maxListedFields)]
	}
	var keys []string
	for i := range min(len(value.AsList(body)), maxListedFields) {
		keys = append(keys, strconv.Itoa(i))
	}
	return keys
}
