package reader

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/library/ordered"
)

var errExpanded = fmt.Errorf("together with the names of its fields, the record is larger than the limit of %d bytes; "+
	"split it, or check source.format", maxExpanded)

// decoder turns the records of documents into values. The ID of a record derives from its compact JSON, which has the
// digits and escapes of the file. Reformatting a file therefore does not change it.
type decoder struct {
	ids     *identify.Counter
	parser  value.Parser
	form    identify.TextForm
	shapes  value.Shapes
	scratch []byte
	boxes   value.Boxes

	document records.Document
	columns  *value.Shape // of a CSV table; nil if the JSON of its rows is needed
}

type decoded struct {
	value  any
	digest uint64
	size   int   // of its JSON
	damage error // why value has only the record's text
}

// start begins a document.
func (d *decoder) start(document records.Document) {
	d.document, d.columns = document, nil
	names := columnsOf(document)
	shape := value.NewShape(names...)
	if len(shape.Keys()) == len(names) && utf8.ValidString(strings.Join(names, ",")) {
		d.columns = shape
	}
}

func (d *decoder) decode(record records.Record) (decoded, error) {
	if built, ok := record.Value.(*value.Object); ok {
		return d.built(record, built), nil
	}
	if record.Err != nil {
		return d.damaged(record, record.Err)
	}
	switch v := record.Value.(type) {
	case *records.TextRow:
		if d.columns != nil && len(v.Fields()) == len(d.columns.Keys()) {
			return d.texts(d.row(v.Fields()))
		}
		return d.tree(v.Object())
	case *ordered.Object:
		if format := d.document.Format; format == payload.XML || format == payload.Fixed {
			return d.texts(value.FromOrdered(v, &d.shapes))
		}
	case records.JSONText:
		return d.json(record)
	case hl7.Message:
		text, err := v.MarshalJSON()
		if err != nil {
			return decoded{}, err
		}
		return d.compactJSON(string(text)), nil
	case []string:
		return d.tree(numbered(v))
	case []any:
		if payload.FormatOf(d.document.Format).Columns {
			return d.tree(numbered(v))
		}
	}
	return d.tree(record.Value)
}

// built decodes a record of package layout. A damaged one retains its fields for the correction.
func (d *decoder) built(record records.Record, object *value.Object) decoded {
	const expansion = 4 // estimates its JSON
	digest, _ := d.ids.Record(func(out []byte) []byte { return append(out, record.Identity...) })
	if record.Err != nil {
		object = object.With("$unparsed", record.Raw)
	}
	return decoded{value: object, digest: digest, size: expansion * len(record.Raw), damage: record.Err}
}

func (d *decoder) row(fields []string) *value.Object {
	row, values := d.columns.Blank()
	for i, field := range fields {
		values[d.columns.Place(i)] = d.boxes.Text(field)
	}
	return row
}

// texts decodes a record that has only valid texts, and so needs no JSON for its ID.
func (d *decoder) texts(record any) (decoded, error) {
	digest, size := d.ids.Record(func(out []byte) []byte { return identify.AppendForm(out, record) })
	beyond, _ := beyondForm(record, 0)
	if size += beyond; size > maxExpanded {
		return decoded{}, errExpanded
	}
	return decoded{value: record, digest: digest, size: size}, nil
}

// beyondForm returns by how much the JSON of a value is longer than its canonical form. It has a colon after each key,
// but no comma after the last member. isDeep means that the form has the JSON of some levels.
func beyondForm(v any, depth int) (extra int, isDeep bool) {
	members, isList := v.([]any)
	object := value.AsObject(v)
	if !isList && object == nil || depth == maxScanDepth {
		return 0, isList || object != nil
	}
	if object != nil {
		extra, members = object.Len(), object.Values()
	}
	for _, member := range members {
		if _, isText := member.(string); !isText {
			inner, hasDeep := beyondForm(member, depth+1)
			extra, isDeep = extra+inner, isDeep || hasDeep
		}
	}
	return extra - min(len(members), len(",")), isDeep
}

// tree decodes a value of package ordered.
func (d *decoder) tree(tree any) (_ decoded, err error) {
	if d.scratch, err = ordered.Append(d.scratch[:0], tree, maxExpanded); fault.Code(err) == fault.Limit {
		return decoded{}, errExpanded
	} else if err != nil {
		return decoded{}, err
	}
	return d.compactJSON(string(d.scratch)), nil
}

// json decodes a record that is valid JSON.
func (d *decoder) json(record records.Record) (decoded, error) {
	text := strings.TrimSpace(record.Raw)
	d.parser.RepeatedKeys = 0
	v, members := d.parser.ParseMembers(text)
	if beyond, isDeep := beyondForm(v, 0); !isDeep && d.parser.RepeatedKeys == 0 {
		digest, size := d.ids.Record(func(out []byte) []byte {
			if members == nil {
				return d.form.Append(out, text)
			}
			return d.form.AppendMembers(out, value.AsObject(v).Shape(), members)
		})
		return decoded{value: v, digest: digest, size: size + beyond}, nil
	}
	if err := checkKeys(gjson.Parse(text), 0); err != nil {
		return d.damaged(record, err)
	}
	var compact bytes.Buffer // the canonical form would retain the white space of deep levels
	err := json.Compact(&compact, []byte(text))
	return decoded{value: v, digest: d.digestOf(compact.String()), size: compact.Len()}, err
}

func (d *decoder) compactJSON(text string) decoded {
	return decoded{value: d.parser.ParseValid(text), digest: d.digestOf(text), size: len(text)}
}

func (d *decoder) digestOf(compact string) uint64 {
	digest, _ := d.ids.Record(func(out []byte) []byte { return d.form.Append(out, compact) })
	return digest
}

func (d *decoder) damaged(record records.Record, damage error) (decoded, error) {
	text, err := d.tree(unparsed(d.document, record))
	text.damage = damage
	return text, err
}

// unparsed returns the text of a damaged record, and a guess at its columns as the starting point of a correction.
func unparsed(d records.Document, record records.Record) *ordered.Object {
	text := record.Raw
	if record.Part != nil {
		text = record.Part.Text()
	}
	text = strings.ToValidUTF8(text, "\uFFFD")
	out := ordered.Of("$unparsed", text)
	for _, name := range columnsOf(d) {
		var cell string
		cell, text, _ = strings.Cut(text, string(cmp.Or(record.Delimiter, '\t')))
		out.Set(name, strings.TrimSpace(cell))
	}
	return out
}

func numbered[T any](cells []T) *ordered.Object {
	row := &ordered.Object{}
	for i, cell := range cells {
		row.Set(strconv.Itoa(i+1), cell)
	}
	return row
}
