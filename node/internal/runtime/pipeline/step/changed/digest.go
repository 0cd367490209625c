package changed

import (
	"crypto/sha256"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const digestSize = store.DigestsSize / 2

// Digested is the result of [Digest].
type Digested struct {
	Digests []byte // for each row with a key, the digests of that and of its values; see [store.Digests]
	Keyless []int  // the indexes of the others
}

// Digest returns the digests of rows. Each has the values of a key, of which there are keys, and then those that are
// compared. fields names them all, so that values of other fields never match; see [comparedFieldsOf].
func Digest(run *pipeline.Run, fields string, keys int, rows [][]any) (Digested, error) {
	d, err := newDigester(fields, keys)
	if err != nil {
		return Digested{}, err
	}
	return d.digest(run, rows)
}

// digester computes the digests that the node stores, so every byte of their input is fixed.
type digester struct {
	fields   string
	keys     int
	prefix   []byte
	compared *comparedFields // nil without any
}

func newDigester(fields string, keys int) (*digester, error) {
	compared, err := comparedFieldsOf(fields)
	if err != nil {
		return nil, err
	}
	d := &digester{fields: fields, keys: keys, prefix: store.AppendText(nil, fields), compared: compared}
	if compared != nil { // it can be long
		sum := sha256.Sum256(d.prefix)
		d.prefix = sum[:digestSize]
	}
	return d, nil
}

func (d *digester) digest(run *pipeline.Run, rows [][]any) (Digested, error) {
	defer d.compared.forgetConverted()
	out := Digested{Digests: make([]byte, 0, len(rows)*store.DigestsSize)}
	var key, values []byte
	for index, row := range rows {
		if slices.ContainsFunc(row, value.HasBlob) { // its handle differs in each attempt
			stable, err := run.Records().WithoutHandles(row)
			if err != nil {
				return Digested{}, err
			}
			row = value.AsList(stable)
		}
		width := min(d.keys, len(row))
		key = key[:0]
		for _, v := range row[:width] {
			key = store.AppendText(key, strings.TrimSpace(identify.ScalarText(v)))
		}
		if d.keys > 0 && len(key) == d.keys { // each value has only its length
			out.Keyless = append(out.Keyless, index)
			continue
		}
		values = append(d.appendValues(append(values[:0], d.prefix...), row[width:]), key...)
		ofKey, ofValues := sha256.Sum256(key), sha256.Sum256(values)
		out.Digests = append(append(out.Digests, ofKey[:digestSize]...), ofValues[:digestSize]...)
	}
	return out, nil
}

func (d *digester) appendValues(out []byte, columns []any) []byte {
	if d.compared != nil {
		out, columns = d.compared.appendColumns(out, columns)
	}
	for _, v := range columns {
		if isContainer(v) {
			out = identify.AppendForm(append(out, 'j'), v)
		} else {
			out = store.AppendText(append(out, 't'), identify.ScalarText(v))
		}
	}
	return out
}

func isContainer(v any) bool {
	switch v.(type) {
	case *value.Object, []any:
		return true
	}
	return false
}
