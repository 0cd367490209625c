package wsdl

import (
	"encoding/xml"
	"slices"
	"strings"

	"signalbox.internal/node/library/xmlmap"
)

// encoding12NS is the namespace of SOAP 1.2's encoding.
const encoding12NS = "http://www.w3.org/2003/05/soap-encoding"

// usesEncoding reports whether an operation of a binding uses SOAP encoding.
func usesEncoding(binding *xmlmap.Element) bool {
	return slices.ContainsFunc(children(binding, "operation"), func(op *xmlmap.Element) bool {
		return slices.ContainsFunc(op.Children, func(m *xmlmap.Element) bool { return extension(m, "body").Attr("", "use") == "encoded" })
	})
}

// encodingType returns a type of the encoding namespaces that XML Schema lacks, or nil.
func encodingType(name xml.Name) *Type {
	switch {
	case name.Space != encodingNS && name.Space != encoding12NS:
		return nil
	case name.Local == "Array":
		return &Type{Name: name, Item: itemOf(&Type{Any: true})}
	case name.Local == "base64":
		return Builtin("base64Binary")
	case name.Local == "Struct":
		return &Type{Name: name, Any: true}
	}
	return nil
}

func itemOf(t *Type) *Element {
	return &Element{Name: xml.Name{Local: "item"}, Type: t, Nillable: true}
}

// array completes a type that derives from an array. The type of its items is in wsdl:arrayType, or
// is that of its only element.
func (c *compiler) array(t *Type, derivation source) {
	t.Item = t.Base.Item
	if sequence := derivation.Child("sequence"); sequence != nil {
		if p := c.particle(derivation.with(sequence)); len(p.Children) == 1 && p.Children[0].Element != nil {
			t.Item = itemOf(p.Children[0].Element.Type)
			t.Item.Name = p.Children[0].Element.Name
		}
	}
	for _, attribute := range children(derivation.Element, "attribute") {
		declared := attribute.Attr(wsdlNS, "arrayType") + attribute.Attr(wsdlNS, "itemType")
		name, ranks, _ := strings.Cut(strings.TrimSpace(declared), "[")
		if name == "" || !c.spend(len(ranks)) {
			continue
		}
		item := c.namedType(derivation.with(attribute).name(name))
		for range min(strings.Count(ranks, "["), maxNesting) { // an array of arrays
			item = &Type{Item: itemOf(item)}
		}
		if strings.Contains(ranks, ",") {
			c.warn("the multi-dimensional array %s cannot be sent; when it is received, its items are listed row by row", t.Name.Local)
			t.Matrix = true
		}
		t.Item = &Element{Name: t.Item.Name, Type: item, Nillable: true}
	}
}
