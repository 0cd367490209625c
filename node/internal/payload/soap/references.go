package soap

import (
	"encoding/xml"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/xmlmap"
)

const (
	encoding11 = "http://schemas.xmlsoap.org/soap/encoding/"
	encoding12 = "http://www.w3.org/2003/05/soap-encoding"
)

// Limits of references. Together they can expand to expansionBase plus expansionFactor times the
// size of the envelope.
const (
	maxDepth        = 200 // as for the envelope itself
	expansionBase   = 1 << 20
	expansionFactor = 100
)

// references resolves the multi-reference values of SOAP encoding. The zero value resolves none.
type references struct {
	byID        map[string]*xmlmap.Element
	independent map[*xmlmap.Element]bool // children of the Body that exist only to be referenced
	encoded     bool                     // the message declares an encodingStyle
	active      map[*xmlmap.Element]bool // the targets that are being converted
	followed    map[*xmlmap.Element]bool
	budget      int // remaining bytes of expansion
}

// referenceOf returns the ID that an empty element refers to, or "".
func referenceOf(e *xmlmap.Element) string {
	if len(e.Attrs) == 0 || !isEmpty(e) {
		return ""
	}
	if id, local := strings.CutPrefix(e.Attr("", "href"), "#"); local {
		return id
	}
	return strings.TrimPrefix(e.Attr(encoding12, "ref"), "#")
}

func isEmpty(e *xmlmap.Element) bool { return len(e.Children) == 0 && trimmed(e) == "" }

func isID(name xml.Name) bool {
	return name.Local == "id" && (name.Space == "" || name.Space == encoding12)
}

func walk(e *xmlmap.Element, visit func(*xmlmap.Element)) {
	visit(e)
	for _, child := range e.Children {
		walk(child, visit)
	}
}

// indexReferences finds the targets of references, and removes the independent ones from d.body.
func (d *decoder) indexReferences() {
	wanted := map[string]bool{}
	walk(d.message.root, func(e *xmlmap.Element) {
		if id := referenceOf(e); id != "" {
			wanted[id] = true
		}
	})
	if len(wanted) == 0 {
		return
	}
	d.refs = references{
		byID: map[string]*xmlmap.Element{}, independent: map[*xmlmap.Element]bool{},
		active: map[*xmlmap.Element]bool{}, followed: map[*xmlmap.Element]bool{},
		budget: expansionBase + expansionFactor*len(d.message.Text),
	}
	targets := map[*xmlmap.Element]bool{}
	walk(d.message.root, func(e *xmlmap.Element) {
		for _, a := range e.Attrs {
			switch {
			case a.Name == xml.Name{Space: d.message.Version.namespace(), Local: "encodingStyle"}:
				d.refs.encoded = d.refs.encoded || a.Value != ""
			case isID(a.Name) && wanted[a.Value] && d.refs.byID[a.Value] == nil:
				d.refs.byID[a.Value], targets[e] = e, true
			}
		}
	})
	body := *d.body
	body.Children = nil
	for _, e := range d.body.Children {
		if targets[e] && !isTrue(e.Attr(encoding11, "root")) && d.service.Element(wsdl.Key(e.Name)) == nil {
			d.refs.independent[e] = true
		} else {
			body.Children = append(body.Children, e)
		}
	}
	if len(body.Children) == 0 && len(d.body.Children) > 0 {
		body.Children = d.body.Children[:1]
		delete(d.refs.independent, body.Children[0])
	}
	d.body = &body
}

// target returns the element that e refers to, or nil if e is not a reference. In literal XML, such
// as XHTML, an href can be ordinary data. It stays an attribute if its type retains it, unless the
// message shows that it uses SOAP encoding.
func (d *decoder) target(e *xmlmap.Element, t *wsdl.Type) (*xmlmap.Element, error) {
	if d.refs.byID == nil {
		return nil, nil
	}
	id := referenceOf(e)
	target := d.refs.byID[id]
	literal := !d.refs.encoded && !d.refs.independent[target] && e.Attr(encoding12, "ref") == ""
	switch {
	case id == "", attributeNamed(t, "href") != nil, retainsHref(t) && (literal || target == nil):
		return nil, nil
	case target == nil:
		return nil, invalid("the message has no element with the id %s that this one refers to", fault.Quote(id))
	case d.refs.active[target]:
		return nil, invalid("the reference to the id %s is circular, which JSON cannot represent", fault.Quote(id))
	}
	return target, nil
}

func retainsHref(t *wsdl.Type) bool {
	return t.Any || t.AnyAttribute || attributeNamed(t, "href") != nil
}

// follow converts the target of the reference e in its place.
func (d *decoder) follow(e, target *xmlmap.Element, declared *wsdl.Element) (any, error) {
	d.refs.active[target], d.refs.followed[target] = true, true
	defer delete(d.refs.active, target)
	ownID := declared != nil && attributeNamed(declared.Type, "id") != nil
	merged := *target
	merged.Attrs = slices.DeleteFunc(slices.Clone(target.Attrs), func(a xml.Attr) bool {
		return isID(a.Name) && !ownID || isEncoding(a.Name.Space) && !d.describesArray(a.Name)
	})
	for _, a := range e.Attrs {
		if a.Name != (xml.Name{Local: "href"}) && a.Name.Space != encoding12 && a.Name.Space != instanceNS {
			merged.Attrs = append(merged.Attrs, a)
		}
	}
	d.refs.budget -= len(target.Attrs)
	return d.element(&merged, declared)
}

func (d *decoder) describesArray(attribute xml.Name) bool {
	return d.service != nil && d.service.Encoded && slices.Contains([]string{"arrayType", "itemType", "offset"}, attribute.Local)
}

// expand counts an element that was reached through a reference.
func (d *decoder) expand(e *xmlmap.Element) error {
	size := 32 + len(e.Name.Local) + len(e.Text)
	for _, a := range e.Attrs {
		size += 16 + len(a.Name.Local) + len(a.Value)
	}
	if d.refs.budget -= size; d.refs.budget < 0 {
		return tooLarge("the references expand to more than %d times the size of the envelope", expansionFactor)
	}
	if d.depth > maxDepth {
		return tooLarge("the references are nested more than %d levels deep", maxDepth)
	}
	return d.spend(size)
}

// unread returns the children of the Body that converting it as m, which may be nil, has omitted.
func (d *decoder) unread(m *wsdl.Message) (all []*xmlmap.Element) {
	wrapped := m == nil || m.Wrapper != nil
	for _, e := range d.message.body.Children {
		read := !wrapped || e == d.body.Children[0]
		if d.refs.independent[e] {
			read = d.refs.followed[e]
		}
		if !read {
			all = append(all, e)
		}
	}
	return all
}

// addUnread adds the unread children of the Body to the value of a response.
func (d *decoder) addUnread(value any, m *wsdl.Message) error {
	out, isObject := value.(*ordered.Object)
	for _, e := range d.unread(m) {
		if !isObject || isBlob(out) {
			return invalid("the Body also contains the element %s; to read it, call with xml and without an operation", fault.Quote(e.Name.Local))
		}
		if err := d.add(out, wsdl.Key(e.Name), e, d.service.Element(wsdl.Key(e.Name))); err != nil {
			return err
		}
	}
	return nil
}
