package wsdl

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/odb"
)

// Source is a WSDL with its imports and the choice of a port.
type Source struct {
	WSDL    string
	Imports []odb.WSDLImport
	Port    string // name of a port or binding; empty selects the first usable one
	Version string // "1.1" or "1.2" prefers a port of that version
}

// port is a SOAP binding and the port that offers it, if any.
type port struct {
	name, version, address string
	binding                *xmlmap.Element
}

// loader reads the WSDL components of all documents.
type loader struct {
	*compiler
	components map[globalName]*xmlmap.Element // also under their local names, because many documents misuse prefixes
}

// Load reads one port. It fails if a document is invalid or missing, or if none of the port's
// operations is supported. Other unsupported constructs become warnings.
func Load(src Source) (*Service, error) {
	docs, err := readDocuments(src.WSDL, src.Imports)
	if err != nil {
		return nil, err
	}
	l := &loader{newCompiler(docs), map[globalName]*xmlmap.Element{}}
	for _, d := range docs {
		for _, e := range d.root.Children {
			for _, space := range []string{d.namespace(), ""} {
				name := globalName{e.Name.Local, xml.Name{Space: space, Local: e.Attr("", "name")}}
				l.components[name] = cmp.Or(l.components[name], e)
			}
		}
	}
	ports, bindings := l.ports(docs)
	p, err := choose(slices.Concat(ports, bindings), src)
	if err != nil {
		return nil, err
	}
	l.encoded = usesEncoding(p.binding)
	s := &Service{Port: p.name, Version: p.version, Address: p.address, Encoded: l.encoded}
	for _, other := range ports {
		s.Ports = append(s.Ports, other.name)
	}
	if !slices.Contains(s.Ports, p.name) {
		s.Ports = append(s.Ports, p.name)
	}
	if err := l.operations(s, p.binding); err != nil {
		return nil, err
	}
	l.policies(docs, p.binding)
	l.drain()
	s.Warnings = slices.Clone(l.warnings)
	l.indexAll(s)
	if l.err != nil {
		return nil, l.err
	}
	s.files = publish(docs, p, l)
	return s, nil
}

// component returns the message, port type or binding that an attribute of e refers to, or nil.
func (l *loader) component(kind string, e *xmlmap.Element, attribute string) *xmlmap.Element {
	name, _ := e.Resolve(e.Attr("", attribute))
	return cmp.Or(l.components[globalName{kind, name}], l.components[globalName{kind, xml.Name{Local: name.Local}}])
}

// extension returns the SOAP extension element of e with a local name, or an empty element.
func extension(e *xmlmap.Element, local string) *xmlmap.Element {
	for _, c := range children(e, local) {
		if c.Name.Space == soap11NS || c.Name.Space == soap12NS {
			return c
		}
	}
	return &xmlmap.Element{}
}

// ports lists the ports that use SOAP over HTTP, and such bindings.
func (l *loader) ports(docs []*document) (all, bindings []port) {
	versions := map[*xmlmap.Element]string{}
	for _, d := range docs {
		for _, binding := range children(d.root, "binding") {
			soap := extension(binding, "binding")
			transport := strings.ToLower(strings.TrimRight(soap.Attr("", "transport"), "/ "))
			if soap.Name.Space != "" && (transport == "" || strings.HasSuffix(transport, "/http") || strings.HasSuffix(transport, "/https")) {
				versions[binding] = map[string]string{soap11NS: "1.1", soap12NS: "1.2"}[soap.Name.Space]
				bindings = append(bindings, port{binding.Attr("", "name"), versions[binding], "", binding})
			}
		}
	}
	for _, d := range docs {
		for _, service := range children(d.root, "service") {
			for _, p := range children(service, "port") {
				if binding := l.component("binding", p, "binding"); versions[binding] != "" {
					all = append(all, port{p.Attr("", "name"), versions[binding], extension(p, "address").Attr("", "location"), binding})
				}
			}
		}
	}
	return all, bindings
}

func choose(ports []port, src Source) (port, error) {
	if len(ports) == 0 {
		return port{}, errors.New("the WSDL has no binding for SOAP over HTTP; HTTP GET/POST, JMS and TCP bindings are not supported")
	}
	var names []string
	for _, p := range ports {
		if p.name == src.Port || src.Port == "" && p.version == src.Version {
			return p, nil
		}
		if len(names) < 20 && !slices.Contains(names, p.name) {
			names = append(names, p.name)
		}
	}
	if src.Port != "" {
		return port{}, fmt.Errorf("the WSDL has no SOAP port or binding named %s; set soap.port to one of %s", fault.Quote(src.Port), strings.Join(names, ", "))
	}
	return ports[0], nil
}

func (l *loader) operations(s *Service, binding *xmlmap.Element) error {
	portType := l.component("portType", binding, "type")
	if portType == nil {
		return fmt.Errorf("the port type %s is not defined", fault.Quote(binding.Attr("", "type")))
	}
	abstract := map[string]*xmlmap.Element{}
	for _, e := range children(portType, "operation") {
		abstract[e.Attr("", "name")] = cmp.Or(abstract[e.Attr("", "name")], e)
	}
	style, seen := extension(binding, "binding").Attr("", "style"), map[string]bool{}
	for _, bound := range children(binding, "operation") {
		op := &Operation{Name: bound.Attr("", "name")}
		if seen[op.Name] {
			l.warn("overloaded operations are not supported; only the first %s is available", op.Name)
			continue
		}
		seen[op.Name] = true
		if err := l.operation(op, abstract[op.Name], bound, style); err != nil {
			op = &Operation{Name: op.Name, Unsupported: err.Error()}
			l.warn("the operation %s is unavailable: %v", op.Name, err)
		}
		s.Operations = append(s.Operations, op)
	}
	if len(s.Operations) == 0 {
		return fmt.Errorf("the port %s has no operations", s.Port)
	}
	first := s.Operations[0]
	if !slices.ContainsFunc(s.Operations, func(op *Operation) bool { return op.Unsupported == "" }) {
		return fmt.Errorf("no operation of the port %s can be used; %s: %s; select another soap.port, or omit the WSDL and map the XML in the service", s.Port, first.Name, first.Unsupported)
	}
	return nil
}

func (l *loader) operation(op *Operation, abstract, bound *xmlmap.Element, style string) (err error) {
	if abstract == nil {
		return errors.New("the port type does not define it")
	}
	input, output := abstract.Child("input"), abstract.Child("output")
	if input == nil || output != nil && output.Index < input.Index {
		return errors.New("notification and solicit-response operations are not supported")
	}
	soap := extension(bound, "operation")
	op.Action = soap.Attr("", "soapAction")
	rpc := cmp.Or(soap.Attr("", "style"), style) == "rpc"
	if op.Input, err = l.message(input, bound.Child("input"), rpc, op.Name); err != nil {
		return err
	}
	if output != nil {
		if op.Output, err = l.message(output, bound.Child("output"), rpc, op.Name+"Response"); err != nil {
			return err
		}
	}
	for _, declared := range children(abstract, "fault") {
		if part := l.component("message", declared, "message").Child("part"); part != nil {
			op.Faults = append(op.Faults, l.part(part))
		}
	}
	return nil
}

// message reads the input or output of an operation. wrapper names its element in the rpc style.
func (l *loader) message(abstract, bound *xmlmap.Element, rpc bool, wrapper string) (*Message, error) {
	declared := l.component("message", abstract, "message")
	bound = cmp.Or(bound, &xmlmap.Element{})
	body := extension(bound, "body")
	switch {
	case declared == nil:
		return nil, fmt.Errorf("the message %s is not defined", fault.Quote(abstract.Attr("", "message")))
	case bound.Child("multipartRelated") != nil:
		return nil, errors.New("SOAP with Attachments (mime:multipartRelated) is not supported, only MTOM")
	case body.Attr("", "use") == "encoded" && !rpc:
		return nil, errors.New(`SOAP encoding (use="encoded") is supported only in the rpc style`)
	case !l.spend(len(declared.Children)):
		return nil, l.err
	}
	m, inHeader := &Message{Encoded: body.Attr("", "use") == "encoded"}, map[*xmlmap.Element]bool{}
	for _, header := range children(bound, "header") {
		if part := l.headerPart(header); part != nil {
			m.Headers, inHeader[part] = append(m.Headers, l.part(part)), true
		}
	}
	selected := slices.ContainsFunc(body.Attrs, func(a xml.Attr) bool { return a.Name.Local == "parts" })
	names := map[string]bool{}
	for name := range strings.FieldsSeq(body.Attr("", "parts")) {
		names[name] = true
	}
	content := &Particle{Kind: Sequence, Min: 1, Max: 1}
	for _, part := range children(declared, "part") {
		if selected && names[part.Attr("", "name")] || !selected && !inHeader[part] {
			content.Children = append(content.Children, &Particle{Min: 1, Max: 1, Element: l.part(part)})
		}
	}
	parts := &Type{Content: content}
	l.listFields(parts)
	switch {
	case rpc:
		m.RPC = true
		own, _ := abstract.Resolve(abstract.Attr("", "message"))
		m.Wrapper = &Element{Name: l.checked(xml.Name{Space: cmp.Or(body.Attr("", "namespace"), own.Space), Local: wrapper}), Type: parts}
	case len(content.Children) == 1:
		m.Wrapper = content.Children[0].Element
	default:
		m.Parts = parts
	}
	return m, nil
}

func (l *loader) headerPart(header *xmlmap.Element) *xmlmap.Element {
	if declared := l.component("message", header, "message"); declared != nil && l.spend(len(declared.Children)) {
		for _, part := range children(declared, "part") {
			if part.Attr("", "name") == header.Attr("", "part") {
				return part
			}
		}
	}
	l.warn("the header part %s is not defined; it is mapped without a schema", fault.Quote(header.Attr("", "part")))
	return nil
}

func (l *loader) part(part *xmlmap.Element) *Element {
	if element := part.Attr("", "element"); element != "" {
		name, _ := part.Resolve(element)
		return l.globalElement(name)
	}
	name, _ := part.Resolve(part.Attr("", "type"))
	return &Element{Name: l.checked(xml.Name{Local: part.Attr("", "name")}), Type: l.namedType(name)}
}

// policies warns about the WS-Policy assertions of a binding that need unsupported protocols.
func (l *loader) policies(docs []*document, binding *xmlmap.Element) {
	byID := map[string]*xmlmap.Element{}
	for _, d := range docs {
		for _, policy := range children(d.root, "Policy") {
			for _, a := range policy.Attrs {
				byID["#"+a.Value] = policy
			}
		}
	}
	var walk func(e *xmlmap.Element)
	walk = func(e *xmlmap.Element) {
		switch name := e.Name.Local; name {
		case "PolicyReference":
			if policy := byID[e.Attr("", "URI")]; policy != nil {
				delete(byID, e.Attr("", "URI"))
				walk(policy)
			}
		case "AsymmetricBinding", "SymmetricBinding", "X509Token", "IssuedToken", "SamlToken", "KerberosToken", "SecureConversationToken":
			l.warn("the policy assertion %s is not supported: messages are not signed or encrypted, and the only security token is UsernameToken", name)
		case "RMAssertion":
			l.warn("WS-ReliableMessaging is not supported")
		case "UsingAddressing", "Addressing":
			l.warn("WS-Addressing is not automatic; services must set headers such as Action and To themselves")
		}
		for _, child := range e.Children {
			walk(child)
		}
	}
	walk(binding)
}
