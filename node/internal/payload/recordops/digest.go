package recordops

import (
	"crypto/sha256"
	"encoding/binary"
	"iter"
	"strings"

	"github.com/tidwall/gjson"
)

const digestSize = 8

// digested is the result of records.digest.
type digested struct {
	Digests []byte `json:"digests"`           // for each record with a key, the digests of that and of its values
	Keyless []int  `json:"keyless,omitempty"` // the indexes of the others
}

// Digests yields the digests of each record's key and values, from the result of records.digest.
func Digests(packed []byte) iter.Seq2[uint64, uint64] {
	return func(yield func(key, values uint64) bool) {
		for rest := packed; len(rest) >= 2*digestSize; rest = rest[2*digestSize:] {
			if !yield(binary.BigEndian.Uint64(rest), binary.BigEndian.Uint64(rest[digestSize:])) {
				return
			}
		}
	}
}

// KeyDigest returns the digest that records.digest computes for a key with these values.
func KeyDigest(values []string) uint64 {
	var text []byte
	for _, value := range values {
		text = appendText(text, strings.TrimSpace(value))
	}
	sum := sha256.Sum256(text)
	return binary.BigEndian.Uint64(sum[:])
}

func appendText(out []byte, text string) []byte {
	return append(binary.AppendUvarint(out, uint64(len(text))), text...)
}

// scalarText returns the text of a JSON value, so that 7 equals "7", and null equals "".
func scalarText(value gjson.Result) string {
	if value.Type == gjson.String || value.Type == gjson.Null {
		return value.Str
	}
	return value.Raw
}

// digest returns the digests of `rows`. Each row has the `keys` values of a record's key, and then those that are compared.
// `fields` names them all, so that values of other fields never match; see [comparedFieldsOf].
func (s *session) digest(args gjson.Result) (any, error) {
	fields, keys := args.Get("fields").Str, int(args.Get("keys").Int())
	compared, err := comparedFieldsOf(fields)
	if err != nil {
		return nil, err
	}
	prefix := appendText(nil, fields)
	if compared != nil { // it can be long
		sum := sha256.Sum256(prefix)
		prefix = sum[:digestSize]
	}
	sorter := newIdentifier(s.blobs)
	rows, err := sorter.withDigests(args.Get("rows").Raw)
	if err != nil {
		return nil, err
	}
	out := digested{Digests: []byte{}}
	var key, values []byte
	s.lastKeys = digestedKeys{width: keys}
	var texts []string
	var columns []gjson.Result
	for index, row := range gjson.Parse(rows).ForEach {
		key, values = key[:0], append(values[:0], prefix...)
		texts, columns = texts[:0], columns[:0]
		for _, value := range row.ForEach {
			if len(texts) == keys {
				columns = append(columns, value)
				continue
			}
			texts = append(texts, scalarText(value))
			key = appendText(key, strings.TrimSpace(scalarText(value)))
		}
		whole := columns
		if compared != nil {
			values, whole = compared.appendColumns(values, columns)
		}
		for _, value := range whole {
			if value.Type == gjson.JSON {
				values = sorter.canonical.appendValue(append(values, 'j'), value.Raw)
			} else {
				values = appendText(append(values, 't'), scalarText(value))
			}
		}
		if keys > 0 && len(key) == keys { // each value has only its length
			out.Keyless = append(out.Keyless, int(index.Num))
			continue
		}
		s.lastKeys.values = append(s.lastKeys.values, texts...)
		values = append(values, key...)
		ofKey, ofValues := sha256.Sum256(key), sha256.Sum256(values)
		out.Digests = append(append(out.Digests, ofKey[:digestSize]...), ofValues[:digestSize]...)
	}
	return out, nil
}

// digestedKeys has the untrimmed keys of the records that have a digest, each with width values.
type digestedKeys struct {
	width  int
	values []string
}
