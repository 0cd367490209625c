package soap_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
)

func TestContentModels(t *testing.T) {
	root := func(content string) string {
		return `<element name="R"><complexType>` + content + `</complexType></element>`
	}
	const a, b, c = `<element name="a" type="int"/>`, `<element name="b" type="int"/>`, `<element name="c" type="int"/>`
	for name, tc := range map[string]struct{ schema, in, xml, out string }{
		"schema order":      {root(`<sequence>` + a + b + `</sequence>`), `{"b":2,"a":1}`, `<a>1</a><b>2</b>`, `{"a":1,"b":2}`},
		"repeated sequence": {root(`<sequence maxOccurs="unbounded">` + a + b + `</sequence>`), `{"a":[1,3],"b":[2,4]}`, `<a>1</a><b>2</b><a>3</a><b>4</b>`, ""},
		"repeated choice":   {root(`<choice maxOccurs="unbounded">` + a + b + `</choice>`), `{"a":[1,2],"b":[3]}`, `<a>1</a><a>2</a><b>3</b>`, ""},
		"same name twice":   {root(`<sequence>` + a + b + a + `</sequence>`), `{"a":[1,3],"b":2}`, `<a>1</a><b>2</b><a>3</a>`, ""},
		"overlapping alternatives": {
			root(`<choice><sequence>` + a + b + `</sequence><sequence>` + c + b + `</sequence>` + b + `</choice>`), `{"b":2}`, `<b>2</b>`, "",
		},
		"list of one":  {root(`<sequence><element name="a" type="int" maxOccurs="2"/></sequence>`), `{"a":1}`, `<a>1</a>`, `{"a":[1]}`},
		"list of none": {root(`<sequence><element name="a" type="int" minOccurs="0" maxOccurs="2"/></sequence>`), `{}`, ``, `{"a":[]}`},
		"omitted nillable": {
			root(`<sequence><element name="a" type="int" nillable="true"/><element name="b" type="int" minOccurs="0"/></sequence>`),
			`{"b":null}`, `<a xsi:nil="true"/>`, `{"a":null}`,
		},
		"substitution group": {
			root(`<sequence><element ref="t:head"/></sequence>`) + `<element name="head" type="int" abstract="true"/><element name="member" substitutionGroup="t:head"/>`,
			`{"member":1}`, `<ns1:member>1</ns1:member>`, "",
		},
		"wildcard": {
			root(`<sequence><any maxOccurs="2"/>`+a+`</sequence>`) + `<element name="known" type="int"/>`,
			`{"known":1,"{urn:x}other":{"@k":"v","in":"2"},"a":3}`, `<ns1:known>1</ns1:known><ns2:other k="v"><ns2:in>2</ns2:in></ns2:other><a>3</a>`, "",
		},
		"anyType": {root(`<sequence><element name="v"/></sequence>`), `{"v":{"@xsi:type":"int","#text":5}}`, `<v xsi:type="xsd:int">5</v>`, `{"v":5}`},
		"numbers": {
			root(`<sequence><element name="d" type="decimal" maxOccurs="9"/><element name="u" type="unsignedLong"/><element name="f" type="double" maxOccurs="9"/></sequence>`),
			`{"d":[1e-7,"+012345678901234567890.120"],"u":18446744073709551615,"f":[1.5,"INF"]}`,
			`<d>0.0000001</d><d>12345678901234567890.120</d><u>18446744073709551615</u><f>1.5</f><f>INF</f>`,
			`{"d":["0.0000001","12345678901234567890.120"],"u":"18446744073709551615","f":[1.5,"INF"]}`,
		},
		"declared xop:Include": {
			root(`<sequence><element name="f"><complexType><sequence><element xmlns:x="http://www.w3.org/2004/08/xop/include" ref="x:Include"/></sequence></complexType></element></sequence>`),
			`{"f":"AAEC"}`, `<f>AAEC</f>`, "",
		},
		"QName": {root(`<sequence><element name="q" type="QName"/></sequence>`), `{"q":"{urn:x}n"}`, `<q>ns2:n</q>`, ""},
		"attribute group": {
			root(`<sequence><element name="e"><complexType><attributeGroup ref="t:G"/></complexType></element></sequence>`) +
				`<attributeGroup name="G"><attribute name="q" type="int" form="qualified"/><attribute name="v" use="required" fixed="2"/><attribute ref="xml:lang"/></attributeGroup>`,
			`{"e":{"@q":1,"@lang":"de"}}`, `<e ns1:q="1" xml:lang="de" v="2"></e>`, `{"e":{"@q":1,"@lang":"de","@v":"2"}}`,
		},
		"base type that contains its extension": {
			`<element name="R" type="t:Base"/><complexType name="Base"><sequence><element name="next" type="t:Sub" minOccurs="0"/></sequence></complexType>
			<complexType name="Sub"><complexContent><extension base="t:Base"><sequence>` + a + `</sequence></extension></complexContent></complexType>`,
			`{"next":{"next":{"a":2},"a":1}}`, `<next><next><a>2</a></next><a>1</a></next>`, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPeers(t, withSchema(tc.schema))
			sent := must(p.send(soap.Call{Operation: "Op", Body: value(tc.in)}))
			if got, want := bodyOf(sent), "<ns1:R>"+tc.xml+"</ns1:R>"; got != want {
				t.Errorf("sent %s, want %s", got, want)
			}
			if _, got, err := p.receive(sent, ""); err != nil || got != cmp.Or(tc.out, tc.in) {
				t.Errorf("received %s, %v; want %s", got, err, cmp.Or(tc.out, tc.in))
			}
		})
	}
}

func TestInvalidValues(t *testing.T) {
	p := newPeers(t, orders())
	for body, want := range map[string]string{
		`{}`:                          "body: id is required",
		`{"id":1,"nome":2}`:           `unknown property "nome"; expected id, customer`,
		`{"id":1.5}`:                  `body.id: "1.5" is not a valid xs:long`,
		`{"id":9223372036854775808}`:  "is not a valid xs:long",
		`{"id":[1]}`:                  "got an array",
		`{"id":1,"note":"\u0000"}`:    "body.note: the text contains a control character",
		`{"id":1,"@x":1}`:             "body.@x: the schema does not declare",
		`{"id":1,"street":"s"}`:       "city is required",
		`{"id":1,"customer":"x"}`:     "expected an object, got a string",
		`{"id":1,"line":[null]}`:      "not nillable",
		`{"id":1,"extra":{"a><b":1}}`: "not a valid XML name",
		`{"id":1,"pickup":true,"street":"s","city":"c"}`:                    "body.pickup: is an alternative",
		`{"id":1,"customer":{"@xsi:type":"Line"}}`:                          "does not derive from the declared type Party",
		`{"id":1,"line":[{"sku":"a"},{"sku":"b","price":"1"}]}`:             "body.line[1].price: @currency is required",
		`{"id":1,"line":[{"sku":"a"},{"sku":"a"},{"sku":"a"},{"sku":"a"}]}`: "more than the 3 items",
	} {
		_, err := p.send(soap.Call{Operation: "Echo", Body: value(body)})
		wantError(t, err, want)
	}
	_, err := p.send(soap.Call{Operation: "Ecco"})
	wantError(t, err, `did you mean "Echo"`)
	_, err = p.send(soap.Call{Operation: "Notify", Body: "x", Action: new("a\r\nX: y")})
	wantError(t, err, "line breaks")
}

func TestWithoutWSDL(t *testing.T) {
	p := newPeers(t, odb.SOAPClient{})
	for _, call := range []soap.Call{
		{Operation: "{urn:x}Get", Body: value(`{"a":[1,2]}`)},
		{Body: value(`{"{urn:x}Get":{"a":[1,2]}}`)},
		{XML: new(`<?xml version="1.0"?><Get xmlns="urn:x"><a>1</a><a>2</a></Get>`)},
	} {
		r, input, err := p.receive(must(p.send(call)), "")
		if err != nil || r.Info.Operation != "Get" || input != `{"a":["1","2"]}` {
			t.Fatalf("%+v: received %+v, %s, %v", call, r, input, err)
		}
		response := must(p.server.Response(t.Context(), r, []byte(`{"ok":true}`), nil))
		want := `{"GetResponse":{"ok":"true"}}`
		if call.Operation != "" {
			want = `{"ok":"true"}`
		}
		if body, _, err := p.client.Response(call, must(p.parse(response))); err != nil || string(must(soap.JSON(body))) != want {
			t.Errorf("%+v: got %s, %v; want %s", call, must(soap.JSON(body)), err, want)
		}
	}
	for _, text := range []string{"</soap:Body><soap:Body>", "</Body><Body>", "<a>", "text", envelope("", "")} {
		if _, err := p.send(soap.Call{XML: &text}); err == nil {
			t.Errorf("the fragment %q was accepted", text)
		}
	}
}

func TestTextRoundTrip(t *testing.T) {
	p, rng := newPeers(t, orders()), testkit.Rand(t)
	pieces := []string{"<", ">", "&", "&amp;", `"`, "'", "]]>", "<!--", "\r", "\n", "\t", " ", "ü", "😀", "</note>"}
	for range 200 {
		text := ""
		for range rng.IntN(8) {
			text += pieces[rng.IntN(len(pieces))]
		}
		id := fmt.Sprint(rng.Int64() | 1<<60)
		quoted := ordered.AppendText(nil, text)
		in := fmt.Sprintf(`{"id":%q,"note":%s,"line":[{"sku":"s","price":{"@currency":%[2]s,"#text":"1.10"}}]}`, id, quoted)
		if _, got, err := p.receive(must(p.send(soap.Call{Operation: "Echo", Body: value(in)})), ""); err != nil || got != in {
			t.Fatalf("got %s, %v; want %s", got, err, in)
		}
	}
}

// A response that deviates from the schema still reaches the service: the call has already happened.
func TestTolerantResponses(t *testing.T) {
	p := newPeers(t, orders())
	m := must(p.parse(soap.Payload{Bytes: []byte(envelope("", `<o:EchoResponse><new>x</new><o:pickup>maybe</o:pickup><id/></o:EchoResponse>`))}))
	body, _, err := p.client.Response(soap.Call{Operation: "Echo"}, m)
	if got, want := string(must(soap.JSON(body))), `{"new":"x","pickup":"maybe","id":null,"line":[]}`; err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func TestResponseMustBeTheDeclaredMessage(t *testing.T) {
	p := newPeers(t, orders())
	const other = `<Error xmlns="urn:x"><msg>no</msg></Error>`
	for _, tc := range []struct{ operation, body, want string }{
		{"Echo", other, `the element "{urn:x}Error", but the WSDL requires EchoResponse`},
		{"Echo", "", "the Body is empty, but the WSDL requires the element EchoResponse"},
		{"Echo", `<EchoResponse xmlns="urn:wrong"/>`, ""},
		{"Add", `<Result><sum>5</sum></Result>`, ""},
		{"Add", other, "requires AddResponse"},
		{"Add", "", "the Body is empty"},
		{"Notify", "", ""},
	} {
		_, _, err := p.client.Response(soap.Call{Operation: tc.operation}, must(p.parse(soap.Payload{Bytes: []byte(envelope("", tc.body))})))
		if tc.want != "" {
			wantError(t, err, tc.want)
		} else if err != nil {
			t.Errorf("%s with %q: %v", tc.operation, tc.body, err)
		}
	}
}

func BenchmarkSOAPRoundTrip(b *testing.B) {
	p := newPeers(b, orders())
	line := `{"sku":"A-100","price":{"@currency":"EUR","#text":"19.90"},"sizes":[1,2]}`
	body := value(`{"id":1,"customer":{"name":"Acme"},"line":[` + strings.Repeat(line+",", 2) + line + `]}`)
	b.ReportAllocs()
	for b.Loop() {
		if _, _, err := p.receive(must(p.send(soap.Call{Operation: "Echo", Body: body})), ""); err != nil {
			b.Fatal(err)
		}
	}
}
