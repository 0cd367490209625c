package opcua

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/gopcua/opcua/ua"
)

const (
	qualityGood      = "good"
	qualityUncertain = "uncertain"
	qualityBad       = "bad"

	maxExact     = 1<<53 - 1 // the largest integer that every JSON reader represents exactly
	overflowBits = 0x480     // in the status of a value: the server's queue has discarded earlier ones
)

// largeInteger is an integer beyond maxExact, in decimal.
type largeInteger string

type reading struct {
	Node    string    `json:"node" input:"key" help:"The node ID, as it was requested."`
	Value   any       `json:"value" input:"key" help:"The value; null if the quality is bad."`
	Quality string    `json:"quality" input:"key,loss=good" enum:"good,uncertain,bad" help:"Whether the value is usable."`
	Status  string    `json:"status" input:"key" help:"Name of the status code, such as Good or BadNodeIdUnknown."`
	Time    time.Time `json:"time" input:"key" help:"The source's timestamp; otherwise the server's, or the time of arrival."`
	Error   string    `json:"error,omitempty" input:"loss" help:"Why the quality is bad, if the status does not come from the server."`
}

func qualityOf(status ua.StatusCode) string {
	return [...]string{qualityGood, qualityUncertain, qualityBad, qualityBad}[status>>30]
}

// statusName returns the specification's name of a status code, without its flags.
func statusName(status ua.StatusCode) string {
	status &^= math.MaxUint16
	if status == ua.StatusGood {
		return "Good"
	}
	if known, ok := ua.StatusCodes[status]; ok {
		return strings.ReplaceAll(strings.TrimPrefix(known.Name, "Status"), "ID", "Id")
	}
	return fmt.Sprintf("0x%08X", uint32(status))
}

func newReading(n node, v *ua.DataValue, arrived time.Time) reading {
	r := reading{Node: n.text, Quality: qualityOf(v.Status), Status: statusName(v.Status), Time: arrived.UTC()}
	for _, t := range []time.Time{v.ServerTimestamp, v.SourceTimestamp} {
		if t.Unix() > 0 {
			r.Time = t.UTC()
		}
	}
	if r.Quality == qualityBad || v.Value == nil {
		return r
	}
	var err error
	if r.Value, err = toJSON(v.Value.Value()); err == nil {
		return r
	}
	r.Error = err.Error()
	if r.Value == nil {
		r.Quality, r.Status = qualityBad, statusName(ua.StatusBadDataEncodingUnsupported)
	} else if r.Quality == qualityGood {
		r.Quality, r.Status = qualityUncertain, statusName(ua.StatusUncertainSubNormal)
	}
	return r
}

// toJSON converts the value of a variant to one that JSON represents without loss. If only some
// elements of an array have no such form, it returns the array with nil for those, and an error.
func toJSON(value any) (any, error) {
	switch v := value.(type) {
	case nil, bool, string, int8, uint8, int16, uint16, int32, uint32, []byte, ua.XMLElement:
		return v, nil
	case int64:
		if v > maxExact || v < -maxExact {
			return largeInteger(strconv.FormatInt(v, 10)), nil
		}
		return v, nil
	case uint64:
		if v > maxExact {
			return largeInteger(strconv.FormatUint(v, 10)), nil
		}
		return v, nil
	case float32, float64:
		if n := reflect.ValueOf(v).Float(); math.IsNaN(n) || math.IsInf(n, 0) {
			return nil, fmt.Errorf("the value is %v", n)
		}
		return v, nil
	case time.Time:
		return v.UTC().Format(time.RFC3339Nano), nil
	case ua.StatusCode:
		return statusName(v), nil
	case *ua.LocalizedText:
		return v.Text, nil
	case *ua.QualifiedName:
		return v.Name, nil
	case *ua.NodeID, *ua.GUID:
		return fmt.Sprint(v), nil
	case *ua.Variant:
		return toJSON(v.Value())
	}
	list := reflect.ValueOf(value)
	if list.Kind() != reflect.Slice {
		return nil, errors.New("structures are not supported; read their members")
	}
	return arrayToJSON(list)
}

func arrayToJSON(list reflect.Value) (any, error) {
	items, usable := make([]any, list.Len()), false
	var first error
	for i := range items {
		var err error
		if items[i], err = toJSON(list.Index(i).Interface()); err != nil && first == nil {
			first = fmt.Errorf("element %d: %w", i, err)
		}
		usable = usable || items[i] != nil
	}
	if first != nil && !usable {
		return nil, first
	}
	return items, first
}

// writableTypes lists the built-in types from Boolean to ByteString in the order of their IDs, which start at 1.
var writableTypes = []struct {
	name string
	zero any
}{
	{"boolean", false},
	{"sbyte", int8(0)},
	{"byte", uint8(0)},
	{"int16", int16(0)},
	{"uint16", uint16(0)},
	{"int32", int32(0)},
	{"uint32", uint32(0)},
	{"int64", int64(0)},
	{"uint64", uint64(0)},
	{"float", float32(0)},
	{"double", float64(0)},
	{"string", ""},
	{"datetime", time.Time{}},
	{},
	{"bytestring", []byte{}},
}

// toVariant converts a JSON value, or a list of them, to the type with the given name.
func toVariant(text json.RawMessage, typeName string) (*ua.Variant, error) {
	var t reflect.Type
	for _, w := range writableTypes {
		if w.name == typeName {
			t = reflect.TypeOf(w.zero)
		}
	}
	if t == nil {
		return nil, fmt.Errorf("the type %.20q cannot be written", typeName)
	}
	var items []json.RawMessage
	isList := bytes.HasPrefix(text, []byte("["))
	if !isList {
		items = append(items, text)
	} else if err := json.Unmarshal(text, &items); err != nil {
		return nil, err
	}
	listType := reflect.SliceOf(t)
	if t.Kind() == reflect.Uint8 {
		listType = reflect.TypeFor[ua.ByteArray]()
	}
	list := reflect.MakeSlice(listType, len(items), len(items))
	for i, item := range items {
		if t.Kind() == reflect.Int64 || t.Kind() == reflect.Uint64 {
			item = bytes.Trim(item, `"`)
		}
		if string(item) == "null" || json.Unmarshal(item, list.Index(i).Addr().Interface()) != nil {
			return nil, fmt.Errorf("the value does not fit the type %s", typeName)
		}
	}
	if isList {
		return ua.NewVariant(list.Interface())
	}
	return ua.NewVariant(list.Index(0).Interface())
}
