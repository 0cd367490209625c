package soapclient_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

// document returns a WSDL whose operation sends and receives the type T.
func document(operation, types string) string {
	return `<definitions xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/" xmlns:t="urn:t" targetNamespace="urn:t">
<types><schema xmlns="http://www.w3.org/2001/XMLSchema" targetNamespace="urn:t">` + types + `<element name="E" type="t:T"/></schema></types>
<message name="M"><part name="p" element="t:E"/></message>
<portType name="P"><operation name="` + operation + `"><input message="t:M"/><output message="t:M"/></operation></portType>
<binding name="B" type="t:P"><soap:binding/><operation name="` + operation + `"/></binding>
<service name="S"><port name="Port" binding="t:B"><soap:address location="http://127.0.0.1:1/s"/></port></service></definitions>`
}

func sequence(name, elements string) string {
	return `<complexType name="` + name + `"><sequence>` + elements + `</sequence></complexType>`
}

func generate(text string, mtom bool) (generatorapi.GeneratedClient, error) {
	spec, _ := json.Marshal(map[string]any{"url": "http://127.0.0.1:1/", "soap": map[string]any{"wsdl": text, "mtom": mtom}})
	return soapclient.Generate(odb.Definition{Kind: "outgoing", Name: "erp", Spec: spec})
}

func TestTypes(t *testing.T) {
	const hostile = `&quot;); throw 1; /* */ //&#10;&#x2028;`
	enumeration := `<simpleType name="Color"><restriction base="string"><enumeration value="red"/><enumeration value="` + hostile + `"/></restriction></simpleType>`
	derived := `<complexType name="T" abstract="true"/><complexType name="U"><complexContent><extension base="t:T"/></complexContent></complexType>`
	for name, c := range map[string]struct{ operation, types, want string }{
		"request decimal":  {"Op", sequence("T", `<element name="a" type="decimal"/>`), `type TInput = { a: number | string; };`},
		"response decimal": {"Op", sequence("T", `<element name="a" type="decimal"/>`), `type T = { a: string; };`},
		"response list":    {"Op", sequence("T", `<element name="a" type="int" minOccurs="0" maxOccurs="2"/>`), `{ a: number[]; }; export type TInput = { a?: number[]; }`},
		"nillable":         {"Op", sequence("T", `<element name="a" type="t:T" nillable="true"/>`), `{ a: T | null; }; export type TInput = { a?: TInput | null; }`},
		"binary":           {"Op", sequence("T", `<element name="a" type="base64Binary"/>`), `{ a: Blob; }; export type TInput = { a: string | Blob; }`},
		"abstract":         {"Op", derived, `type T = { "@xsi:type": "U"; };`},
		"enumeration":      {"Op", sequence("T", `<element name="a-b" type="t:Color"/>`) + enumeration, `type Color = "red" | "\"); throw 1; /* */ //\n\u2028";`},
		"reserved type":    {"Op", sequence("T", `<element name="a" type="t:Ctx"/>`) + sequence("Ctx", ""), `type T = { a: Ctx_2; };`},
		"reserved name":    {"FaultOf", sequence("T", ""), `function faultOf_2(ctx: Ctx, body: TInput = {},`},
		"operation name":   {hostile, sequence("T", ""), `send(ctx, "\"); throw 1; /* */ //\n\u2028", body`},
	} {
		got, err := generate(document(c.operation, c.types), true)
		if source := strings.Join(strings.Fields(got.Source), " "); err != nil || !strings.Contains(source, c.want) {
			t.Errorf("%s: got %v, %s\nwant %s", name, err, source, c.want)
		}
	}
}

func TestRequestFields(t *testing.T) {
	types := sequence("T", `<element name="on" type="date"/><element name="note" type="string" minOccurs="0"/><element name="line" type="t:L" minOccurs="0" maxOccurs="9"/>`) +
		sequence("L", `<element name="n" type="long"/><element name="part" type="t:L" minOccurs="0"/><element name="price" type="t:M" minOccurs="0"/>`) +
		`<complexType name="M"><simpleContent><extension base="decimal"><attribute name="in" type="string"/></extension></simpleContent></complexType>`
	got, err := soapclient.Describe(generatorapi.DescribeWSDLRequest{WSDL: document("Op", types), Operation: "Op"})
	const want = "[{[on] date true [] []} {[note] text false [] []} {[line 0 n] integer true [2] []} {[line 0 price #text] decimal true [2 3] []} {[line 0 price @in] text false [2 3] []}]"
	if err != nil || fmt.Sprint(got.Fields) != want || got.MoreFields {
		t.Errorf("got %v, %v, %v\nwant %s", got.Fields, got.MoreFields, err, want)
	}
}

func TestEncodedArrays(t *testing.T) {
	text, err := os.ReadFile("../../../tests/protocols/testdata/soap/encoded.wsdl")
	if err != nil {
		t.Fatal(err)
	}
	got, err := soapclient.Describe(generatorapi.DescribeWSDLRequest{WSDL: string(text), Operation: "Repeat"})
	if fields := fmt.Sprint(got.Fields); err != nil || !strings.Contains(fields, "{[lines 0 sku] text") || !strings.Contains(fields, "{[lines 0 sizes 0] integer") {
		t.Errorf("got the fields %s, %v", fields, err)
	}
	client, err := generate(string(text), false)
	if err != nil || !strings.Contains(client.Source, "type Lines = Line[];") {
		t.Errorf("got the client %s, %v", client.Source, err)
	}
}

// tree returns types that describe 10^30 values.
func tree(occurs string) string {
	types := sequence("T", `<element name="id" type="int"/><element name="root" type="t:T0"`+occurs+`/>`) + sequence("T30", "")
	for level := range 30 {
		elements := `<element name="v" type="int"/>`
		for i := range 10 {
			elements += fmt.Sprintf(`<element name="e%d" type="t:T%d"%s/>`, i, level+1, occurs)
		}
		types += sequence(fmt.Sprint("T", level), elements)
	}
	return document("Op", types)
}

func TestLimits(t *testing.T) {
	got, err := soapclient.Describe(generatorapi.DescribeWSDLRequest{WSDL: tree(` minOccurs="0"`), Operation: "Op"})
	if err != nil || !got.MoreFields || len(got.Fields) != 112 {
		t.Errorf("optional tree: got %d fields, %v, %v; want 112 and more", len(got.Fields), got.MoreFields, err)
	}
	if _, err := soapclient.Describe(generatorapi.DescribeWSDLRequest{WSDL: tree(""), Operation: "Op"}); err == nil || !strings.Contains(err.Error(), "more than 300") {
		t.Errorf("required tree: got %v, want the limit of fields", err)
	}
	if client, err := generate(tree(""), false); err != nil || len(client.Source) > 20_000 {
		t.Errorf("client of a tree: got %d bytes, %v", len(client.Source), err)
	}
	// Each type of a chain is a union of all that follow it.
	var chain strings.Builder
	for i := range 700 {
		fmt.Fprintf(&chain, `<complexType name="T%d"><complexContent><extension base="t:%s"><sequence><element name="e%[1]d" type="t:T%[1]d"/></sequence></extension></complexContent></complexType>`, i+1, map[bool]string{true: "T", false: fmt.Sprint("T", i)}[i%100 == 0])
	}
	if _, err := generate(document("Op", sequence("T", "")+chain.String()), false); err == nil || !strings.Contains(err.Error(), "exceed 4 MiB") {
		t.Errorf("chains of derived types: got %v, want the size limit", err)
	}
}

func TestUpload(t *testing.T) {
	const schema = `<?xml version="1.0" encoding="ISO-8859-1"?><schema xmlns="http://www.w3.org/2001/XMLSchema" targetNamespace="urn:o"><complexType name="O"><sequence>` +
		"<element name=\"gr\xf6\xdfe\" type=\"int\"/></sequence></complexType></schema>"
	main := document("Op", `<import namespace="urn:o" schemaLocation="http://127.0.0.1:1/s?xsd=1"/><complexType name="T" xmlns:o="urn:o"><complexContent><extension base="o:O"/></complexContent></complexType>`)
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"import by namespace": {map[string]string{"a.xsd": schema, "s.xml": main, "readme.txt": "text"}, "[größe]"},
		"missing import":      {map[string]string{"s.wsdl": main}, "imported documents are missing: http://127.0.0.1:1/s?xsd=1"},
		"only a schema":       {map[string]string{"a.xsd": schema}, "none of the files is a WSDL"},
		"two services":        {map[string]string{"a.wsdl": main, "b.wsdl": main}, "a.wsdl and b.wsdl both describe a service"},
		"login page":          {map[string]string{"s.wsdl": "<html><body>"}, "s.wsdl is an HTML page"},
		"too large":           {map[string]string{"s.wsdl": strings.Repeat(" ", soapclient.MaxUpload+1)}, "at most 8 MiB"},
		"compacted":           {map[string]string{"a.xsd": schema, "s.wsdl": main + "<!--" + strings.Repeat("x", 3<<20) + "-->"}, "were removed"},
	} {
		in := generatorapi.DescribeWSDLRequest{Files: map[string][]byte{}}
		for file, text := range c.files {
			in.Files[file] = []byte(text)
		}
		read, err := soapclient.Describe(in)
		if got := fmt.Sprint(read.Operations, read.Warnings, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
