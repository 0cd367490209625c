package soap

import (
	"encoding/xml"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/node/service"
)

// The properties that are not child elements. An attribute is "@" and its name.
const (
	textKey    = "#text"
	typeKey    = "@xsi:type"
	headersKey = "#headers"
	blobKey    = "$blob"
)

// maxValue limits the approximate size of a decoded message. Namespaces, defaults and attachments
// can be referenced many times, so the size of the envelope does not bound it.
const maxValue = 32 << 20

// rpcResult names the part that holds the return value in SOAP 1.2. It is not a value itself.
var rpcResult = xml.Name{Space: "http://www.w3.org/2003/05/soap-rpc", Local: "result"}

// decoder converts the elements of one message to JSON values.
type decoder struct {
	service *wsdl.Service // may be nil
	message *Message
	blobs   *service.Blobs
	asBlobs bool // binary content becomes blobs
	strict  bool // what violates the schema is an error; otherwise it is mapped without the schema
	size    int

	body  *xmlmap.Element // of the message, without the independent targets of references
	refs  references
	depth int // of the element that is being converted
}

func (d *decoder) spend(bytes int) error {
	if d.size += bytes + 8; d.size > maxValue {
		return tooLarge("the message expands to more than %d MiB; for large binary content, enable soap.mtom", maxValue>>20)
	}
	return nil
}

// content converts a body by its description, which may be nil.
func (d *decoder) content(m *wsdl.Message) (any, error) {
	body := d.body
	switch {
	case m != nil && m.Wrapper == nil:
		return d.object(body, m.Parts, &ordered.Object{})
	case len(body.Children) == 0:
		return nil, nil
	case m != nil && m.Wrapper.Name.Local == body.Children[0].Name.Local:
		return d.element(body.Children[0], m.Wrapper)
	case m != nil && m.Wrapper.Type.Name.Local == "" && d.service.Element(wsdl.Key(m.Wrapper.Name)) == nil: // rpc: the wrapper's name is arbitrary
		return d.element(body.Children[0], m.Wrapper)
	}
	value, err := d.element(body.Children[0], d.service.Element(wsdl.Key(body.Children[0].Name)))
	if text, ok := value.(string); ok && strings.Trim(text, whitespace) == "" {
		return &ordered.Object{}, err
	}
	return value, err
}

// headers converts the headers that are meant for this recipient, except for WS-Security.
func (d *decoder) headers(m *wsdl.Message) (*ordered.Object, error) {
	out := &ordered.Object{}
	for _, h := range d.message.headers {
		if !d.message.addressed(h) || isSecurity(h) {
			continue
		}
		declared := d.service.Element(wsdl.Key(h.Name))
		if m != nil {
			declared = declaredIn(m.Headers, h.Name, declared)
		}
		if err := d.add(out, h.Name.Local, h, declared); err != nil {
			return nil, within("headers", err)
		}
	}
	return out, nil
}

func declaredIn(list []*wsdl.Element, name xml.Name, otherwise *wsdl.Element) *wsdl.Element {
	for _, e := range list {
		if e.Name == name {
			return e
		}
	}
	return otherwise
}

// add converts an element that has no field. Several with the same key become an array.
func (d *decoder) add(out *ordered.Object, key string, e *xmlmap.Element, declared *wsdl.Element) error {
	value, err := d.element(e, declared)
	if err != nil {
		return within(key, err)
	}
	accumulate(out, key, value)
	return d.spend(len(key))
}

func accumulate(out *ordered.Object, key string, value any) {
	earlier, repeated := out.Get(key)
	if list, ok := earlier.([]any); ok {
		value = append(list, value)
	} else if repeated {
		value = []any{earlier, value}
	}
	out.Set(key, value)
}

// element converts an element; declared may be nil.
func (d *decoder) element(e *xmlmap.Element, declared *wsdl.Element) (any, error) {
	d.depth++
	defer func() { d.depth-- }()
	if len(d.refs.active) > 0 {
		if err := d.expand(e); err != nil {
			return nil, err
		}
	}
	if isTrue(e.Attr(instanceNS, "nil")) {
		return nil, nil
	}
	t, text := &wsdl.Type{Any: true}, e.Text
	if declared != nil {
		t = declared.Type
		if text == "" {
			text = declared.Default
		}
	}
	switch target, err := d.target(e, t); {
	case err != nil:
		return nil, err
	case target != nil:
		return d.follow(e, target, declared)
	}
	return d.value(e, t, text)
}

// value converts an element that is neither nil nor a reference. text is its text or default.
func (d *decoder) value(e *xmlmap.Element, t *wsdl.Type, text string) (any, error) {
	out := &ordered.Object{}
	t, err := d.actualType(e, t, out)
	if err != nil {
		return nil, err
	}
	if item := d.arrayItem(e, t); item != nil {
		return d.array(e, item)
	}
	if err := d.attributes(e, t, out); err != nil {
		return nil, err
	}
	var value any
	switch {
	case len(e.Children) == 1 && e.Children[0].Name == xml.Name{Space: xopNS, Local: "Include"}:
		value, err = d.attachment(e, e.Children[0].Attr("", "href"))
	case t.Simple != nil && strings.HasPrefix(e.Attr("", "href"), "cid:") && isEmpty(e) && !retainsHref(t): // SOAP with Attachments
		value, err = d.attachment(e, e.Attr("", "href"))
	case t.Simple != nil && len(e.Children) == 0:
		value, err = d.simple(e, t.Simple, text)
	case t.Any && len(e.Children) == 0:
		value = text
	case t.Simple != nil && d.strict:
		return nil, invalid("expected text, but it contains the element %s", fault.Quote(e.Children[0].Name.Local))
	default:
		return d.object(e, t, out)
	}
	plain := out.Len() == 0 && len(t.Attributes) == 0
	if err != nil || plain || isBlob(value) && onlyContentType(t, out) {
		return value, err
	}
	out.Set(textKey, value)
	return out, nil
}

// onlyContentType reports whether the attributes of a binary element say nothing that its blob does not.
func onlyContentType(t *wsdl.Type, attributes *ordered.Object) bool {
	_, typed := attributes.Get("@contentType")
	return len(t.Attributes) == 0 && typed && attributes.Len() == 1
}

// actualType applies xsi:type, and notes in out if it names a derived complex type.
func (d *decoder) actualType(e *xmlmap.Element, declared *wsdl.Type, out *ordered.Object) (*wsdl.Type, error) {
	qualified := e.Attr(instanceNS, "type")
	if qualified == "" {
		return declared, nil
	}
	name, _ := e.Resolve(qualified)
	if err := d.spend(len(name.Space) / 8); err != nil {
		return nil, err
	}
	switch t := d.namedType(name); {
	case declared.Item != nil && (t == nil || t.Item == nil), isEncoding(name.Space) && t == nil: // Array or Struct
		return declared, nil
	case t == declared || declared.Simple != nil && (t == nil || len(t.Attributes) == 0):
		return declared, nil
	case t != nil && t.DerivesFrom(declared):
		if t.Simple == nil || len(t.Attributes) > 0 {
			out.Set(typeKey, typeKeyOf(d.service, t))
		}
		return t, nil
	case d.strict && declared.Item == nil && !declared.Any && declared.Name.Local != "":
		return nil, invalid("xsi:type %s does not derive from %s", fault.Quote(qualified), declared.Name.Local)
	}
	return declared, nil
}

func typeKeyOf(s *wsdl.Service, t *wsdl.Type) string {
	if s.Type(t.Name.Local) == t {
		return t.Name.Local
	}
	return wsdl.Key(t.Name)
}

func (d *decoder) attributes(e *xmlmap.Element, t *wsdl.Type, out *ordered.Object) error {
	for _, a := range e.Attrs {
		if a.Name.Space == instanceNS || a.Name.Space == envelope11 || a.Name.Space == envelope12 {
			continue
		}
		key, value := "@"+a.Name.Local, any(a.Value)
		if declared := attributeNamed(t, a.Name.Local); declared != nil {
			var err error
			if value, err = d.simple(e, declared.Simple, a.Value); err != nil {
				return within(key, err)
			}
		} else if !t.Any && !t.AnyAttribute {
			continue
		}
		out.Set(key, value)
	}
	for _, a := range t.Attributes {
		if !a.Required || !d.strict {
			continue
		}
		if _, present := out.Get("@" + a.Name.Local); !present {
			return invalid("the attribute %s is required", a.Name.Local)
		}
	}
	return nil
}

func attributeNamed(t *wsdl.Type, local string) *wsdl.Attribute {
	for _, a := range t.Attributes {
		if a.Name.Local == local {
			return a
		}
	}
	return nil
}

// object adds the children of e to out.
func (d *decoder) object(e *xmlmap.Element, t *wsdl.Type, out *ordered.Object) (any, error) {
	if strings.Trim(e.Text, whitespace) != "" {
		if d.strict && !t.Mixed && !t.Any {
			return nil, invalid("expected child elements, got the text %s", fault.Quote(e.Text))
		}
		out.Set(textKey, e.Text)
	}
	for _, child := range e.Children {
		if child.Name == rpcResult && d.service != nil && d.service.Encoded {
			continue
		}
		var err error
		if f := t.Field(child.Name); f != nil {
			err = d.field(out, f, child)
		} else {
			err = d.undeclared(out, t, e, child)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, f := range t.Fields {
		if _, present := out.Get(f.Key); present {
			continue
		}
		switch {
		case f.Required && d.strict && !f.Element.Nillable:
			return nil, invalid("the element %s is required", f.Key)
		case f.List && !f.Choice:
			out.Set(f.Key, []any{})
			d.size += len(f.Key) + 32
		}
	}
	return out, d.spend(len(t.Fields) / 8)
}

func (d *decoder) field(out *ordered.Object, f *wsdl.Field, e *xmlmap.Element) error {
	earlier, repeated := out.Get(f.Key)
	list, _ := earlier.([]any)
	value, err := d.element(e, f.Element)
	switch {
	case err != nil && f.List:
		return within(f.Key, within("["+strconv.Itoa(len(list))+"]", err))
	case err != nil:
		return within(f.Key, err)
	case f.List:
		out.Set(f.Key, append(list, value))
	case repeated && d.strict:
		return invalid("the element %s must not be repeated", f.Key)
	default:
		accumulate(out, f.Key, value)
	}
	return d.spend(len(f.Key))
}

func (d *decoder) undeclared(out *ordered.Object, t *wsdl.Type, parent, e *xmlmap.Element) error {
	if d.strict && !t.Any && !t.Wildcard {
		return invalid("unexpected element %s%s", fault.Quote(e.Name.Local), expected(t))
	}
	if d.service == nil {
		return d.add(out, e.Name.Local, e, nil)
	}
	if err := d.spend(len(e.Name.Space) / 8); err != nil {
		return err
	}
	key, full := e.Name.Local, wsdl.Key(e.Name)
	declared := d.service.Element(full)
	// The key must lead back to the same element if the value is sent on.
	if t.Wildcard && (d.service.Element(key) != declared || declared == nil && e.Name.Space != parent.Name.Space) {
		key = full
	}
	return d.add(out, key, e, declared)
}

func expected(t *wsdl.Type) string {
	const most = 30
	var keys []string
	for _, f := range t.Fields[:min(most, len(t.Fields))] {
		keys = append(keys, f.Key)
	}
	switch {
	case len(keys) == 0:
		return "; the schema declares no child elements here"
	case len(t.Fields) > most:
		keys = append(keys, "…")
	}
	return "; expected " + strings.Join(keys, ", ")
}
