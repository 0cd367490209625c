package soap_test

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func value(text string) any { return must(ordered.Decode([]byte(text))) }

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want one with %q", err, want)
	}
}

// peers are a client and a server for the same WSDL.
type peers struct {
	tb     testing.TB
	client *soap.Client
	server *soap.Server
	blobs  *service.Blobs
}

func newPeers(tb testing.TB, settings odb.SOAPClient) *peers {
	tb.Helper()
	spec := &odb.ChannelSpec{Service: "s", SOAP: odb.SOAPServer{WSDL: settings.WSDL, Imports: settings.Imports, MTOM: settings.MTOM, UsernameToken: odb.TokenNone}}
	p := &peers{tb, must(soap.NewClient(&settings)), must(soap.NewServer(spec)), service.NewBlobs(nil)}
	tb.Cleanup(p.blobs.Close)
	return p
}

func orders() odb.SOAPClient {
	read := func(name string) string { return string(must(os.ReadFile("testdata/" + name))) }
	return odb.SOAPClient{WSDL: read("orders.wsdl"), Imports: []odb.WSDLImport{
		{Location: "types/order.xsd", Content: read("types/order.xsd")}, {Location: "types/party.xsd", Content: read("types/party.xsd")},
	}}
}

// withSchema returns a WSDL with the operation Op, whose element in both directions is R.
func withSchema(declarations string) odb.SOAPClient {
	return odb.SOAPClient{WSDL: `<w:definitions xmlns:w="http://schemas.xmlsoap.org/wsdl/" xmlns:s="http://schemas.xmlsoap.org/wsdl/soap/" xmlns:t="urn:t" targetNamespace="urn:t">
<w:types><schema xmlns="http://www.w3.org/2001/XMLSchema" targetNamespace="urn:t">` + declarations + `</schema></w:types>
<w:message name="M"><w:part name="p" element="t:R"/></w:message>
<w:portType name="P"><w:operation name="Op"><w:input message="t:M"/><w:output message="t:M"/></w:operation></w:portType>
<w:binding name="B" type="t:P"><s:binding/><w:operation name="Op"/></w:binding></w:definitions>`}
}

func envelope(header, body string) string {
	return `<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/" xmlns:o="urn:orders" xmlns:t="urn:types" xmlns:i="http://www.w3.org/2001/XMLSchema-instance">` +
		`<e:Header>` + header + `</e:Header><e:Body>` + body + `</e:Body></e:Envelope>`
}

func (p *peers) send(call soap.Call) (soap.Payload, error) {
	call.Blobs = p.blobs
	out, _, err := p.client.Request(p.tb.Context(), call)
	return out, err
}

func (p *peers) parse(in soap.Payload) (*soap.Message, error) {
	body := io.Reader(bytes.NewReader(in.Bytes))
	if in.Blob != nil {
		body = must(p.blobs.Open(*in.Blob))
	}
	m, err := soap.Read(p.tb.Context(), body, in.ContentType, p.blobs)
	if err != nil {
		return nil, err
	}
	return m, m.Parse()
}

// receive returns a request and the input of its service.
func (p *peers) receive(in soap.Payload, action string) (*soap.Request, string, error) {
	m, err := p.parse(in)
	if err != nil {
		return nil, "", err
	}
	r, err := p.server.Request(m, action, p.blobs)
	if err != nil {
		return nil, "", err
	}
	input, err := r.Input(nil)
	return r, string(input), err
}

func bodyOf(p soap.Payload) string {
	_, rest, _ := strings.Cut(string(p.Bytes), "<soap:Body>")
	body, _, _ := strings.Cut(rest, "</soap:Body>")
	return body
}
