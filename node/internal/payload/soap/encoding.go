package soap

import (
	"encoding/json"
	"encoding/xml"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/xmlmap"
)

// maxRanks limits the nesting that an arrayType describes, because an anonymous array can contain itself.
const maxRanks = 16

func (v Version) encodingNamespace() string {
	if v == V12 {
		return encoding12
	}
	return encoding11
}

func isEncoding(space string) bool { return space == encoding11 || space == encoding12 }

// arrayItem returns the declaration of the items if e is an array of SOAP encoding, and otherwise nil.
func (d *decoder) arrayItem(e *xmlmap.Element, t *wsdl.Type) *wsdl.Element {
	anyItems := t.Item != nil && t.Item.Type.Any
	anyValue := t.Item == nil && t.Any && d.service != nil && d.service.Encoded
	if !anyItems && !anyValue {
		return t.Item
	}
	// The schema leaves the type open, so the message decides.
	declared := e.Attr(encoding11, "arrayType") + e.Attr(encoding12, "itemType")
	if declared == "" {
		return t.Item
	}
	item := &wsdl.Element{Type: &wsdl.Type{Any: true}}
	qualified, ranks, _ := strings.Cut(declared, "[")
	name, _ := e.Resolve(qualified)
	if named := d.namedType(name); named != nil && !strings.Contains(ranks, "[") {
		item.Type = named
	}
	return item
}

// namedType returns a type of the schema or a built-in one, or nil.
func (d *decoder) namedType(name xml.Name) *wsdl.Type {
	if name.Space == wsdl.SchemaNS || isEncoding(name.Space) && d.service != nil && d.service.Encoded {
		return wsdl.Builtin(name.Local)
	}
	return d.service.Type(wsdl.Key(name))
}

// array converts an array of SOAP encoding, whose items can have any name.
func (d *decoder) array(e *xmlmap.Element, item *wsdl.Element) (any, error) {
	if offset := strings.Trim(e.Attr(encoding11, "offset"), "[]0, "); offset != "" {
		return nil, invalid("partially transmitted arrays are not supported; call with xml and without an operation")
	}
	if trimmed(e) != "" {
		return nil, invalid("expected the items of an array, got text")
	}
	list := make([]any, len(e.Children))
	for i, child := range e.Children {
		index := "[" + strconv.Itoa(i) + "]"
		if position := child.Attr(encoding11, "position"); position != "" && position != index {
			return nil, invalid("sparse arrays are not supported; call with xml and without an operation")
		}
		var err error
		if list[i], err = d.element(child, item); err != nil {
			return nil, within(index, err)
		}
	}
	return list, d.spend(16 * len(list))
}

// typeAttribute writes the xsi:type that SOAP encoding expects on each value. A value without a
// declared type gets that of its JSON type.
func (w *encoder) typeAttribute(t *wsdl.Type, text any) error {
	name := t.Name
	if t.Any {
		switch v := text.(type) {
		case string:
			name = xml.Name{Space: wsdl.SchemaNS, Local: "string"}
		case bool:
			name = xml.Name{Space: wsdl.SchemaNS, Local: "boolean"}
		case json.Number:
			name = xml.Name{Space: wsdl.SchemaNS, Local: numberType(string(v))}
		}
	}
	if name.Local == "" || name.Local == "anyType" && t.Any {
		return nil
	}
	return w.attribute(xml.Name{Space: instanceNS, Local: "type"}, w.qualify(name))
}

// numberType returns the most common built-in type that holds a JSON number exactly. Some clients
// read a decimal as a string.
func numberType(text string) string {
	if _, err := strconv.ParseInt(text, 10, 32); err == nil {
		return "int"
	}
	if _, err := strconv.ParseInt(text, 10, 64); err == nil {
		return "long"
	}
	if f, _ := strconv.ParseFloat(text, 64); strconv.FormatFloat(f, 'f', -1, 64) == text || strings.ContainsAny(text, "eE") {
		return "double"
	}
	return "decimal"
}

// array completes the open start tag of e as an array of SOAP encoding.
func (w *encoder) array(e *wsdl.Element, value any) error {
	list, ok := value.([]any)
	switch {
	case !ok:
		return invalid("expected an array, got %s", describe(value))
	case e.Type.Matrix:
		return invalid("multi-dimensional arrays are not supported; call with xml")
	}
	item, space := e.Type.Item, w.version.encodingNamespace()
	if item == nil {
		item = &wsdl.Element{Name: xml.Name{Local: "item"}, Type: e.Type}
	}
	innermost, ranks := item.Type, ""
	for innermost.Item != nil && innermost.Name.Local == "" && w.version == V11 && len(ranks) < 2*maxRanks {
		innermost, ranks = innermost.Item.Type, ranks+"[]"
	}
	itemType, size := innermost.Name, strconv.Itoa(len(list))
	if itemType.Local == "" {
		itemType = xml.Name{Space: wsdl.SchemaNS, Local: "anyType"}
	}
	attributes := [][2]string{{"arrayType", w.qualify(itemType) + ranks + "[" + size + "]"}}
	if w.version == V12 {
		attributes = [][2]string{{"itemType", w.qualify(itemType)}, {"arraySize", size}}
	}
	w.WriteString(" " + w.qualify(xml.Name{Space: instanceNS, Local: "type"}) + `="` + w.qualify(xml.Name{Space: space, Local: "Array"}) + `"`)
	for _, a := range attributes {
		if err := w.attribute(xml.Name{Space: space, Local: a[0]}, a[1]); err != nil {
			return err
		}
	}
	w.WriteByte('>')
	for i, value := range list {
		if err := w.element(item, value); err != nil {
			return within("["+strconv.Itoa(i)+"]", err)
		}
	}
	w.end(e.Name)
	return nil
}
