package soap

import (
	"cmp"
	"encoding/xml"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// mustUnderstandKey marks a header that the recipient must process.
const mustUnderstandKey = "@soap:mustUnderstand"

// encoder converts JSON values to the elements of one message.
type encoder struct {
	writer
	service     *wsdl.Service // may be nil
	blobs       *service.Blobs
	mtom        bool
	encoded     bool          // values follow SOAP encoding
	styleFor    *wsdl.Element // the element that declares the encodingStyle
	attachments []attachment
}

// headers writes the Header element, if it has content. security may be nil.
func (w *encoder) headers(value any, m *wsdl.Message, security func()) error {
	headers, ok := value.(*ordered.Object)
	switch {
	case value == nil && security == nil:
		return nil
	case value == nil:
		headers = &ordered.Object{}
	case !ok:
		return invalid("headers: expected an object, got %s", describe(value))
	}
	w.WriteString("<soap:Header>")
	if security != nil {
		security()
	}
	var declared []*wsdl.Element
	if m != nil {
		declared = m.Headers
	}
	for key, value := range headers.All() {
		if e := w.lookUp(key, declared); e == nil && !strings.HasPrefix(key, "{") {
			return invalid("headers: no WSDL declares the header %s; write its name as {namespace}name", fault.Quote(key))
		}
		if err := w.undeclared(key, "", value, declared); err != nil {
			return within("headers", err)
		}
	}
	w.WriteString("</soap:Header>")
	return nil
}

// content writes the children of the Body.
func (w *encoder) content(m *wsdl.Message, value any) error {
	w.encoded, w.styleFor = m.Encoded, m.Wrapper
	if m.Wrapper != nil {
		if value == nil && m.Wrapper.Type.Simple == nil {
			value = &ordered.Object{}
		}
		return w.element(m.Wrapper, value)
	}
	o, ok := cmp.Or[any](value, &ordered.Object{}).(*ordered.Object)
	if !ok {
		return invalid("expected an object, got %s", describe(value))
	}
	return w.children(m.Parts, "", o)
}

func (w *encoder) lookUp(key string, preferred []*wsdl.Element) *wsdl.Element {
	for _, e := range preferred {
		if key == e.Name.Local || key == wsdl.Key(e.Name) {
			return e
		}
	}
	return w.service.Element(key)
}

// undeclared writes a property that no field describes: as one of the preferred or global elements,
// or else without a schema. An array repeats the element.
func (w *encoder) undeclared(key, space string, value any, preferred []*wsdl.Element) error {
	e := w.lookUp(key, preferred)
	if e == nil {
		name, err := nameOf(key, space)
		if err != nil {
			return err
		}
		e = &wsdl.Element{Name: name, Type: &wsdl.Type{Any: true}}
	}
	list, ok := value.([]any)
	if !ok || e.Type.Item != nil || w.encoded {
		return within(key, w.element(e, value))
	}
	for i, item := range list {
		if err := w.element(e, item); err != nil {
			return within(key, within("["+strconv.Itoa(i)+"]", err))
		}
	}
	return nil
}

func (w *encoder) element(e *wsdl.Element, value any) error {
	if w.Len() > maxValue {
		return w.text("")
	}
	w.open(e.Name)
	if w.encoded && e == w.styleFor {
		w.WriteString(` soap:encodingStyle="` + w.version.encodingNamespace() + `"`)
	}
	if value == nil {
		w.WriteString(" " + w.qualify(xml.Name{Space: instanceNS, Local: "nil"}) + `="true"/>`)
		return nil
	}
	if _, isList := value.([]any); e.Type.Item != nil || isList && w.encoded && e.Type.Any {
		return w.array(e, value)
	}
	o, ok := value.(*ordered.Object)
	if !ok || isBlob(value) {
		if e.Type.Simple == nil && !e.Type.Any && !e.Type.Mixed {
			return invalid("expected an object, got %s%s", describe(value), expected(e.Type))
		}
		o = ordered.Of(textKey, value)
	}
	t, err := w.actualType(e.Type, property(o, typeKey))
	if err == nil && w.encoded && property(o, typeKey) == nil {
		err = w.typeAttribute(t, property(o, textKey))
	}
	if err == nil {
		err = w.attributes(t, o)
	}
	if err != nil {
		return err
	}
	w.WriteByte('>')
	if err := w.textOf(t, property(o, textKey), o); err != nil {
		return err
	}
	if err := w.children(t, e.Name.Space, o); err != nil {
		return err
	}
	w.end(e.Name)
	return nil
}

// actualType writes xsi:type if the value names a type, and returns the type that applies.
func (w *encoder) actualType(declared *wsdl.Type, named any) (*wsdl.Type, error) {
	if named == nil {
		if declared.Abstract {
			return nil, invalid("the type %s is abstract; set %q to a type that derives from it", declared.Name.Local, typeKey)
		}
		return declared, nil
	}
	key, _ := named.(string)
	t := cmp.Or(w.service.Type(key), wsdl.Builtin(key))
	if name, err := nameOf(key, ""); t == nil && declared.Any && err == nil && name.Space != "" {
		t = &wsdl.Type{Name: name, Any: true}
	}
	switch {
	case t == nil:
		return nil, invalid("%s: unknown or ambiguous type %s; use the name of a type in the schema, or {namespace}name", typeKey, fault.Quote(key))
	case !t.DerivesFrom(declared):
		return nil, invalid("%s: %s does not derive from the declared type %s", typeKey, key, declared.Name.Local)
	}
	return t, w.attribute(xml.Name{Space: instanceNS, Local: "type"}, w.qualify(t.Name))
}

func (w *encoder) attributes(t *wsdl.Type, o *ordered.Object) error {
	var written map[xml.Name]bool
	for key, value := range o.All() {
		local, isAttribute := strings.CutPrefix(key, "@")
		if !isAttribute || key == typeKey || value == nil {
			continue
		}
		name, text, err := w.attributeOf(t, local, value)
		if err == nil && written[name] {
			err = invalid("the attribute is set twice")
		}
		if err == nil {
			err = w.attribute(name, text)
		}
		if err != nil {
			return within(key, err)
		}
		if written == nil {
			written = map[xml.Name]bool{}
		}
		written[name] = true
	}
	for _, a := range t.Attributes {
		switch {
		case !a.Required || written[a.Name]:
		case a.Fixed == "":
			return invalid("@%s is required", a.Name.Local)
		default:
			if err := w.attribute(a.Name, a.Fixed); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *encoder) attributeOf(t *wsdl.Type, key string, value any) (name xml.Name, text string, err error) {
	if "@"+key == mustUnderstandKey {
		text = "0"
		if value == true {
			text = "1"
		}
		return xml.Name{Space: w.version.namespace(), Local: "mustUnderstand"}, text, nil
	}
	if a := attributeNamed(t, key); a != nil {
		text, err = w.simple(a.Simple, value)
		return a.Name, text, err
	}
	if !t.Any && !t.AnyAttribute && !strings.HasPrefix(key, "{") {
		return name, "", invalid("the schema does not declare this attribute")
	}
	if name, err = nameOf(key, ""); err == nil {
		text, err = plainText(value)
	}
	return name, text, err
}

// textOf writes the text of an element whose properties are o.
func (w *encoder) textOf(t *wsdl.Type, value any, o *ordered.Object) error {
	binary := t.Simple != nil && t.Simple.Kind == wsdl.Binary && !t.Simple.List
	blob, isBlob := blobOf(value)
	switch {
	case isBlob && !binary && !t.Any:
		return invalid("a blob requires an element of type xs:base64Binary")
	case isBlob && w.mtom:
		if declared, ok := property(o, "@contentType").(string); ok {
			blob.Type = declared
		}
		return w.attach(blob)
	case isBlob:
		text, err := readBase64(w.blobs, blob)
		if err != nil {
			return err
		}
		return w.text(text)
	case t.Simple == nil && value != nil && !t.Any && !t.Mixed:
		return invalid("the schema does not allow text here%s", expected(t))
	}
	text, err := w.simple(t.Simple, value)
	switch {
	case err != nil:
		return err
	case binary && w.mtom && text != "":
		mediaType, _ := property(o, "@contentType").(string)
		return w.attachBase64(text, mediaType)
	}
	return w.text(text)
}

// simple returns the text of a value of type s, which may be nil.
func (w *encoder) simple(s *wsdl.Simple, value any) (string, error) {
	if s == nil {
		return plainText(value)
	}
	list, ok := value.([]any)
	if !ok || !s.List {
		list = []any{value}
	}
	words := make([]string, len(list))
	for i, item := range list {
		text, err := formatScalar(s, item)
		if err == nil && s.Kind == wsdl.QName {
			var name xml.Name
			name, err = nameOf(text, "")
			text = w.qualify(name)
		}
		if err == nil && ok && (text == "" || strings.ContainsAny(text, whitespace)) {
			err = invalid("an item of a space-separated list must not be empty or contain whitespace, got %s", fault.Quote(text))
		}
		if err != nil {
			return "", err
		}
		words[i] = text
	}
	return strings.Join(words, " "), nil
}
