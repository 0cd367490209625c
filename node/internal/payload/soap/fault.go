package soap

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/xmlmap"
)

// errorNS is the namespace of the detail element that describes errors without a declared fault.
const errorNS = "urn:signalbox:soap"

// Fault is a fault that a remote service returned.
type Fault struct {
	Code     string   `json:"code"` // without a prefix, such as Client, Sender or Server.Database
	Subcodes []string `json:"subcodes,omitempty"`
	Message  string   `json:"message"`
	Actor    string   `json:"actor,omitempty"`
	Detail   any      `json:"detail,omitempty"` // the detail's elements by name

	declared bool
}

// Rejects reports whether the fault says that the request was not carried out: it blames the request, or
// the WSDL declares it for the operation.
func (f *Fault) Rejects() bool {
	class, _, _ := strings.Cut(f.Code, ".")
	return f.declared || class == "Client" || class == Sender
}

// Error implements error.
func (f *Fault) Error() string {
	return fmt.Sprintf("SOAP fault %.100s: %.500s", f.Code, f.Message)
}

// Redacted applies clean to the message and to every string of the detail, and returns f.
func (f *Fault) Redacted(clean func(string) string) *Fault {
	f.Message, f.Detail = clean(f.Message), mapStrings(f.Detail, clean)
	return f
}

func mapStrings(value any, change func(string) string) any {
	switch v := value.(type) {
	case string:
		return change(v)
	case []any:
		for i := range v {
			v[i] = mapStrings(v[i], change)
		}
	case *ordered.Object:
		for i := range v.Len() {
			_, item := v.At(i)
			v.SetAt(i, mapStrings(item, change))
		}
	}
	return value
}

// fault returns the fault in the body, or nil. op can be nil.
func (d *decoder) fault(op *wsdl.Operation) *Fault {
	e := d.message.body.Child("Fault")
	if e == nil || !d.isFault(e) {
		return nil
	}
	local := func(e *xmlmap.Element) string {
		text := trimmed(e)
		return text[strings.LastIndexByte(text, ':')+1:]
	}
	// Some services use the layout of the other version, so both are accepted.
	f := &Fault{
		Code:    local(cmp.Or(e.Child("faultcode"), e.Child("Code").Child("Value"))),
		Message: trimmed(cmp.Or(e.Child("faultstring"), e.Child("Reason").Child("Text"), e.Child("Reason"), e)),
		Actor:   trimmed(cmp.Or(e.Child("faultactor"), e.Child("Role"), e.Child("Node"))),
	}
	for sub := e.Child("Code").Child("Subcode"); sub != nil; sub = sub.Child("Subcode") {
		f.Subcodes = append(f.Subcodes, local(sub.Child("Value")))
	}
	detail := cmp.Or(e.Child("detail"), e.Child("Detail"))
	if detail == nil && f.Code+f.Message == "" && len(e.Children) > 0 { // an unknown layout
		detail = e
	}
	if detail != nil {
		f.declared = op != nil && slices.ContainsFunc(op.Faults, func(declared *wsdl.Element) bool { return detail.Child(declared.Name.Local) != nil })
		var err error
		if f.Detail, err = d.element(detail, nil); err != nil {
			f.Detail = "the detail cannot be read: " + err.Error()
		}
	}
	return f
}

// isFault reports whether an element named Fault is one, although some services omit its namespace.
func (d *decoder) isFault(e *xmlmap.Element) bool {
	if e.Name.Space == envelope11 || e.Name.Space == envelope12 || d.message.failed {
		return true
	}
	return d.service.Element(wsdl.Key(e.Name)) == nil && (e.Child("faultstring") != nil || e.Child("Reason").Child("Text") != nil)
}

// Failure is an error that a channel reports as a fault. It must contain no internals.
type Failure struct {
	Code    string // a standard fault code
	Message string
	Error   string // the error code, such as invalid_input
	CID     string
	// Details is anything that encodes to JSON. Its property fault.detail holds the elements
	// of the fault's detail; any other value is included in a generic element.
	Details any
	// Unauthenticated selects the WS-Security fault FailedAuthentication.
	Unauthenticated bool
}

func (w *encoder) fault(f Failure, declared []*wsdl.Element) error {
	code, detail := "soap:"+f.Code, "soap:Detail"
	subcode := xml.Name{Space: errorNS, Local: f.Error}
	if f.Unauthenticated {
		subcode = xml.Name{Space: securityNS, Local: "FailedAuthentication"}
	}
	w.WriteString("<soap:Body><soap:Fault>")
	if w.version == V12 {
		w.WriteString("<soap:Code><soap:Value>" + code + "</soap:Value>")
		if xmlmap.ValidName(subcode.Local) {
			w.WriteString("<soap:Subcode><soap:Value>" + w.qualify(subcode) + "</soap:Value></soap:Subcode>")
		}
		w.WriteString("</soap:Code><soap:Reason>")
		w.leaf(xml.Name{Space: envelope12, Local: "Text"}, ` xml:lang="en"`, f.Message)
		w.WriteString("</soap:Reason>")
	} else {
		code, detail = cmp.Or(map[string]string{Sender: "soap:Client", Receiver: "soap:Server"}[f.Code], code), "detail"
		if f.Unauthenticated {
			code = w.qualify(subcode)
		}
		w.leaf(xml.Name{Local: "faultcode"}, "", code)
		w.leaf(xml.Name{Local: "faultstring"}, "", f.Message)
	}
	text, err := json.Marshal(f.Details)
	if err == nil {
		f.Details, err = ordered.Decode(text)
	}
	if err != nil {
		return err
	}
	elements, ok := property(property(f.Details, "fault"), "detail").(*ordered.Object)
	if !ok {
		generic := ordered.Of("code", f.Error, "cid", f.CID)
		if f.Details != nil {
			generic.Set("details", f.Details)
		}
		elements = ordered.Of(wsdl.Key(xml.Name{Space: errorNS, Local: "error"}), generic)
	}
	w.WriteString("<" + detail + ">")
	for key, value := range elements.All() {
		if err := w.undeclared(key, "", value, declared); err != nil {
			return within("details.fault.detail", err)
		}
	}
	w.WriteString("</" + detail + "></soap:Fault></soap:Body>")
	return nil
}
