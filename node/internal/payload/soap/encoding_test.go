package soap_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
)

const (
	encodingNames = ` xmlns:c="http://schemas.xmlsoap.org/soap/encoding/" xmlns:x="http://www.w3.org/2001/XMLSchema" xmlns:n="urn:encoded"`
	// multiRefs is laid out as Axis does it.
	multiRefs = `<R><lines href="#0"/><extra href="#3"/></R>` +
		`<multiRef id="0" c:root="0" i:type="c:Array" c:arrayType="n:Line[1]"><lines href="#1"/></multiRef>` +
		`<multiRef id="1" c:root="0" i:type="n:Line"><sku i:type="c:string">A</sku><sizes i:type="n:Sizes"><sizes href="#2"/></sizes></multiRef>` +
		`<multiRef id="2" i:type="x:int">7</multiRef><multiRef id="3" c:arrayType="x:int[2]"><a>1</a><b i:nil="1"/></multiRef>`
)

// encodedResponse returns the value of a response to the operation Repeat, or its error.
func encodedResponse(client *soap.Client, body string) string {
	m := soap.NewMessage([]byte(strings.Replace(envelope("", body), "<e:Body", "<e:Body"+encodingNames, 1)), "text/xml")
	if _, err := m.ParseResponse(false); err != nil {
		return err.Error()
	}
	value, _, err := client.Response(soap.Call{Operation: "Repeat"}, m)
	if err != nil {
		return err.Error()
	}
	return string(must(soap.JSON(value)))
}

func encodedWSDL() string {
	return string(must(os.ReadFile("../../../tests/protocols/testdata/soap/encoded.wsdl")))
}

func encodedClient() *soap.Client { return must(soap.NewClient(&odb.SOAPClient{WSDL: encodedWSDL()})) }

func TestEncodedResponses(t *testing.T) {
	client := encodedClient()
	for body, want := range map[string]string{
		multiRefs:                                     `{"lines":[{"sku":"A","sizes":[7]}],"extra":[1,null]}`,
		`<R><lines c:offset="[2]"/></R>`:              "lines: partially transmitted arrays are not supported",
		`<R><lines>text</lines></R>`:                  "lines: expected the items of an array",
		`<R><lines><a c:position="[5]"/></lines></R>`: "lines: sparse arrays are not supported",
	} {
		if got := encodedResponse(client, body); !strings.HasPrefix(got, want) {
			t.Errorf("%s:\n got %s\nwant %s", body, got, want)
		}
	}
}

func TestEncodedNumbers(t *testing.T) {
	client := encodedClient()
	for number, want := range map[json.Number]string{"7": "int", "4000000000": "long", "1.5": "double", "1e21": "double", "0.12345678901234567891": "decimal"} {
		p, _, err := client.Request(t.Context(), soap.Call{Operation: "Repeat", Body: ordered.Of("lines", []any{}, "extra", number)})
		if err != nil || !strings.Contains(string(p.Bytes), ":"+want+`"`) {
			t.Errorf("%s: got %s, %v; want the type %s", number, p.Bytes, err, want)
		}
	}
}

func TestArrayThatContainsItself(t *testing.T) {
	const tree = `<xs:element name="Tree"><xs:complexType><xs:complexContent><xs:restriction base="enc:Array">
		<xs:sequence><xs:element ref="t:Tree"/></xs:sequence></xs:restriction></xs:complexContent></xs:complexType></xs:element></xs:schema>`
	text := strings.NewReplacer("</xs:schema>", tree, `name="extra" type="xs:anyType"`, `name="extra" element="t:Tree"`).Replace(encodedWSDL())
	client := must(soap.NewClient(&odb.SOAPClient{WSDL: text}))
	p, _, err := client.Request(t.Context(), soap.Call{Operation: "Repeat", Body: ordered.Of("lines", []any{}, "Tree", []any{[]any{}})})
	if err != nil || strings.Count(string(p.Bytes), "arrayType=") != 3 {
		t.Errorf("got %s, %v; want three arrays", p.Bytes, err)
	}
}

func FuzzEncodedResponse(f *testing.F) {
	client := encodedClient()
	f.Add(multiRefs)
	f.Add("<R><extra>\xf6&#x1B;<![CDATA[\x00]]></extra></R>")
	f.Fuzz(func(_ *testing.T, body string) { encodedResponse(client, body) })
}
