package opcua

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/gopcua/opcua/id"
	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb/textlimit"
)

// maxPreview is the size of the largest value that browsing returns, as JSON.
const maxPreview = 1024

// describe adds the type, access level and value to the variables among items, which have these IDs.
func (s *session) describe(items []base.BrowseItem, ids []*ua.NodeID) error {
	var variables []*base.BrowseItem
	var reads []*ua.ReadValueID
	for i, n := range ids {
		if items[i].Class == base.BrowseVariable {
			variables = append(variables, &items[i])
			reads = append(reads, valueOf(n), attributeOf(n, ua.AttributeIDDataType), attributeOf(n, ua.AttributeIDValueRank), attributeOf(n, ua.AttributeIDUserAccessLevel))
		}
	}
	results, err := s.read(reads...)
	if err != nil {
		return err
	}
	typeNames := map[string]string{}
	for i, v := range variables {
		attributes := results[4*i:]
		setPreview(v, attributes[0])
		dataType, _ := attributes[1].Value.Value().(*ua.NodeID)
		if _, known := typeNames[dataType.String()]; !known && dataType != nil {
			if typeNames[dataType.String()], err = s.typeName(dataType); err != nil {
				return err
			}
		}
		v.Type = typeNames[dataType.String()]
		if rank, ok := attributes[2].Value.Value().(int32); ok && rank >= 0 {
			v.Type += "[]"
		}
		access, _ := attributes[3].Value.Value().(uint8)
		v.Writable = access&uint8(ua.AccessLevelTypeCurrentWrite) != 0
	}
	return nil
}

func setPreview(item *base.BrowseItem, value *ua.DataValue) {
	r := newReading(node{}, value, time.Time{})
	item.Quality, item.Status, item.Note = r.Quality, r.Status, r.Error
	switch text, err := json.Marshal(r.Value); {
	case err != nil:
		item.Note = err.Error()
	case len(text) > maxPreview:
		item.Note = fmt.Sprintf("the value is too long to show (%d bytes)", len(text))
	case r.Quality != qualityBad:
		item.Value = text
	}
}

// typeName returns the name of a data type, or else its ID. Small servers have no nodes for the built-in types.
func (s *session) typeName(dataType *ua.NodeID) (string, error) {
	if n := dataType.IntID(); dataType.Namespace() == 0 && n >= id.Boolean && n <= id.DateTime {
		return strings.Fields("Boolean SByte Byte Int16 UInt16 Int32 UInt32 Int64 UInt64 Float Double String DateTime")[n-1], nil
	}
	values, err := s.read(attributeOf(dataType, ua.AttributeIDBrowseName))
	if err != nil {
		return "", err
	}
	if name, ok := values[0].Value.Value().(*ua.QualifiedName); ok {
		return textlimit.Bytes(name.Name, maxName), nil
	}
	return textlimit.Bytes(dataType.String(), maxName), nil
}
