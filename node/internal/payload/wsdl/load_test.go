package wsdl_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/odb"
)

const element = `<element name="R" type="string"/>`

// document returns a WSDL with the operations Op and Other, whose element is R.
func document(declarations, binding string) string {
	return `<?xml version="1.0" encoding="ISO-8859-1"?><!-- note -->
<w:definitions xmlns:w="http://schemas.xmlsoap.org/wsdl/" xmlns:s="http://schemas.xmlsoap.org/wsdl/soap/" xmlns:t="urn:t" targetNamespace="urn:t">
<w:types><schema xmlns="http://www.w3.org/2001/XMLSchema" targetNamespace="urn:t">` + declarations + `</schema></w:types>
<w:message name="M"><w:part name="p" element="t:R"/></w:message>
<w:portType name="P"><w:operation name="Op"><w:input message="t:M"/></w:operation><w:operation name="Other"><w:input message="t:M"/></w:operation></w:portType>
<w:binding name="B" type="t:P"><s:binding/><w:operation name="Op"><w:input><s:body use="literal"/></w:input></w:operation>` + binding + `</w:binding>
<w:service name="S"><w:port name="Main" binding="t:B"><s:address location="http://old.example/"/></w:port></w:service></w:definitions>`
}

func schema(attributes, declarations string) string {
	return `<schema xmlns="http://www.w3.org/2001/XMLSchema" ` + attributes + `>` + declarations + `</schema>`
}

func TestRejected(t *testing.T) {
	bomb := `<element name="R"><complexType><group ref="t:g0"/></complexType></element>`
	for i := range 40 {
		bomb += fmt.Sprintf(`<group name="g%d"><sequence><group ref="t:g%d"/><group ref="t:g%[2]d"/></sequence></group>`, i, i+1)
	}
	for want, src := range map[string]wsdl.Source{
		"not a URL":             {WSDL: "https://erp.example/orders?wsdl"},
		"not valid XML: line 1": {WSDL: "<a>"},
		"DOCTYPE":               {WSDL: `<!DOCTYPE a [<!ENTITY e "x">]><a/>`},
		"is an HTML page":       {WSDL: "<!-- help -->\n<HTML lang=en><HEAD><link rel=alternate></HEAD>"},
		"with ?wsdl appended":   {WSDL: `<?xml version="1.0"?><!DOCTYPE html><html/>`},
		"WSDL 2.0":              {WSDL: `<description xmlns="http://www.w3.org/ns/wsdl"/>`},
		"larger than 3.5 MiB":   {WSDL: document(element, "") + strings.Repeat(" ", wsdl.MaxSize)},
		"one of Main, B":        {WSDL: document(element, ""), Port: "x"},
		"no binding for SOAP":   {WSDL: strings.Replace(document(element, ""), "<s:binding/>", `<s:binding transport="urn:jms"/>`, 1)},
		`use="encoded"`:         {WSDL: strings.Replace(document(element, ""), "literal", "encoded", 1)},
		"missing: a/b.xsd":      {WSDL: document(`<include schemaLocation="./a/b.xsd"/>`, "")},
		"expand to more than":   {WSDL: document(bomb, "")},
		"is circular":           {WSDL: document(`<element name="R"><complexType><group ref="t:g"/></complexType></element><group name="g"><group ref="t:g"/></group>`, "")},
		"derives from itself":   {WSDL: document(`<simpleType name="a"><restriction base="t:a"/></simpleType>`, "")},
		"not a valid name":      {WSDL: document(`<element name="a b"/>`, "")},
	} {
		if _, err := wsdl.Load(src); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	other := func(input string) string {
		return `<w:operation name="Other"><w:input>` + input + `</w:input></w:operation>`
	}
	for want, text := range map[string]string{
		"":                                    document(element+`<element name="unused" type="t:Missing"/>`, ""),
		"Other is unavailable: SOAP encoding": document(element, other(`<s:body use="encoded"/>`)),
		"mime:multipartRelated":               document(element, other(`<multipartRelated/>`)),
		"overloaded":                          document(element, `<w:operation name="Op"/>`),
		"AsymmetricBinding is not supported":  document(element, `<Policy><AsymmetricBinding/></Policy>`),
		"xs:redefine":                         document(element+`<redefine/>`, ""),
		"the type {urn:t}Missing":             document(`<element name="R" type="t:Missing"/>`, ""),
		"soapenc:Array":                       document(`<element name="R" xmlns:e="http://schemas.xmlsoap.org/soap/encoding/" type="e:Array"/>`, ""),
	} {
		s, err := wsdl.Load(wsdl.Source{WSDL: text})
		if err != nil {
			t.Fatalf("%s: %v", want, err)
		}
		if got := strings.Join(s.Warnings, "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got the warnings %q, want %q", got, want)
		}
	}
}

func TestImports(t *testing.T) {
	main := document(`<import namespace="urn:u" schemaLocation="https://erp.example/x/u.xsd"/><include schemaLocation="sub/a.xsd"/>`, "")
	files := map[string]string{
		"https://erp.example/x/u.xsd": schema(`targetNamespace="urn:u"`, `<include schemaLocation="../v.xsd"/>`),
		"https://erp.example/v.xsd":   schema(`targetNamespace="urn:u"`, `<include schemaLocation="x/u.xsd"/><element name="V" type="int"/>`),
		"sub/a.xsd":                   schema(`targetNamespace="urn:t"`, `<include schemaLocation="../b.xsd"/>`),
		"b.xsd": `<x:schema xmlns:x="http://www.w3.org/2001/XMLSchema"><x:element name="R" type="T"/>
			<x:simpleType name="T"><x:restriction base="x:decimal"/></x:simpleType></x:schema>`,
	}
	imports, err := wsdl.Collect(main, func(r wsdl.Reference) (string, string, error) { return r.Location, files[r.Location], nil })
	if err != nil || len(imports) != len(files) {
		t.Fatalf("collected %d documents, %v; want %d", len(imports), err, len(files))
	}
	s, err := wsdl.Load(wsdl.Source{WSDL: main, Imports: imports})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Operation("Op").Input.Wrapper.Type.Simple; got == nil || got.Kind != wsdl.Decimal || s.Element("V") == nil {
		t.Errorf("the included declarations are missing: R has the type %+v", got)
	}
	text, _ := s.Document(0, "https://new.example/a&b")
	for _, want := range []string{`encoding="UTF-8"?><!-- note -->`, `location="https://new.example/a&amp;b"/>`, `schemaLocation="https://new.example/a&amp;b?wsdl=2"`} {
		if !strings.Contains(text, want) {
			t.Errorf("the published WSDL lacks %s:\n%s", want, text)
		}
	}
	if _, ok := s.Document(len(files)+1, ""); ok {
		t.Error("a document that does not exist was published")
	}
}

func TestCompact(t *testing.T) {
	got := wsdl.Compact(schema("", "\n  <!-- c --><annotation><documentation>d</documentation></annotation>\n"+element))
	if want := schema("", element); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A WSDL is either rejected or can be published as well-formed XML.
func FuzzLoad(f *testing.F) {
	f.Add(document(element, ""), "")
	f.Add(document(`<include schemaLocation="a.xsd"/><element name="R" type="t:T"/>`, ""), schema(`xmlns:t="urn:t"`, `<complexType name="T"><complexContent>
		<extension base="anyType"><choice><element ref="t:R"/><any/></choice><attribute name="a"/></extension></complexContent></complexType>`))
	f.Fuzz(func(t *testing.T, text, imported string) {
		src := wsdl.Source{WSDL: text}
		if imported != "" {
			src.Imports = []odb.WSDLImport{{Location: "a.xsd", Content: imported}}
		}
		wsdl.Compact(text)
		s, err := wsdl.Load(src)
		for i := 0; err == nil && i <= len(src.Imports); i++ {
			published, _ := s.Document(i, "http://a.example/")
			if _, err := xmlmap.ReadElement([]byte(published)); err != nil {
				t.Fatalf("%v in %s", err, published)
			}
		}
	})
}

// A large WSDL that loads must also fit in a definition file.
func TestLargeWSDL(t *testing.T) {
	declarations := func(separator string) string {
		var b strings.Builder
		for i := 0; b.Len() < 3_200_000; i++ {
			fmt.Fprintf(&b, `<element name="%s%d" type="string"/>%s`, strings.Repeat("a", 60), i, separator)
		}
		return document(element+b.String(), "")
	}
	if _, err := wsdl.Load(wsdl.Source{WSDL: declarations("\n\n")}); !errors.Is(err, wsdl.ErrTooLarge) {
		t.Errorf("with many lines: got %v, want %v", err, wsdl.ErrTooLarge)
	}
	src, compacted, err := wsdl.Gather(declarations("\n"), wsdl.Upload{})
	if err == nil {
		_, err = wsdl.Load(src)
	}
	if err != nil || !compacted || len(src.WSDL) < 3_100_000 {
		t.Errorf("got %d bytes, compacted: %t, %v", len(src.WSDL), compacted, err)
	}
}
