package soap_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb"
)

const echo = `<o:Echo><id>1</id></o:Echo>`

func TestRejectedRequests(t *testing.T) {
	p := newPeers(t, orders())
	for name, tc := range map[string]struct{ text, action, code, want string }{
		"empty":         {"", "", soap.Sender, "no root element"},
		"truncated":     {envelope("", echo)[:200], "", soap.Sender, "invalid XML: line 1"},
		"HTML":          {"<html/>", "", soap.Sender, "expected a SOAP Envelope"},
		"other version": {`<Envelope xmlns="urn:x"/>`, "", soap.VersionMismatch, "neither SOAP 1.1 nor"},
		"entities":      {`<!DOCTYPE e [<!ENTITY a "b">]>` + envelope("", echo), "", soap.Sender, "DOCTYPE"},
		"deep":          {envelope("", strings.Repeat("<a>", 5000)), "", soap.Sender, "nested deeper"},
		"two bodies":    {envelope("", echo+"</e:Body><e:Body>"), "", soap.Sender, "more than one Body"},
		"two elements":  {envelope("", echo+echo), "", soap.Sender, "has 2 elements"},
		"namespace":     {envelope("", "<Echo/>"), "", soap.Sender, "no operation accepts the element {}Echo"},
		"other action":  {envelope("", echo), `"urn:add"`, soap.Sender, "belongs to another operation"},
		"missing":       {envelope("", "<o:Echo/>"), "", soap.Sender, "Echo: the element id is required"},
		"unknown":       {envelope("", "<o:Echo><x/></o:Echo>"), "", soap.Sender, `unexpected element "x"`},
		"repeated":      {envelope("", "<o:Echo><id>1</id><id>2</id></o:Echo>"), "", soap.Sender, "must not be repeated"},
		"wrong type":    {envelope("", "<o:Echo><line><sizes>1 x</sizes></line></o:Echo>"), "", soap.Sender, `Echo.line[0].sizes: "x" is not a valid xs:int`},
		"xsi:type":      {envelope("", `<o:Echo><customer i:type="t:Line"/></o:Echo>`), "", soap.Sender, "does not derive from Party"},
		"header":        {envelope(`<o:Other e:mustUnderstand="1"/>`, echo), "", soap.MustUnderstand, "{urn:orders}Other"},
		"amplification": {
			envelope("", `<o:Echo xmlns:x="urn:`+strings.Repeat("x", 1<<19)+`"><extra>`+strings.Repeat("<x:a/>", 5000)+`</extra></o:Echo>`),
			"", soap.Sender, "expands to more than",
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := p.receive(soap.Payload{Bytes: []byte(tc.text)}, tc.action)
			wantError(t, err, tc.want)
			if e, ok := errors.AsType[*soap.Error](err); !ok || e.Code != tc.code {
				t.Errorf("got %#v, want the fault code %s", err, tc.code)
			}
		})
	}
}

func TestHeaders(t *testing.T) {
	p := newPeers(t, orders())
	headers := `<o:Session e:mustUnderstand="1"><o:number>7</o:number></o:Session><o:Hint>x</o:Hint><o:Proxy e:mustUnderstand="1" e:actor="urn:proxy"/>`
	r, _, err := p.receive(soap.Payload{Bytes: []byte(envelope(headers, echo))}, "")
	if want := `{"Session":{"number":7},"Hint":"x"}`; err != nil || string(r.Info.Headers) != want {
		t.Errorf("got %+v, %v; want the headers %s", r, err, want)
	}
}

func TestCharacterSets(t *testing.T) {
	p, text := newPeers(t, orders()), envelope("", "<o:Notify>Grüße</o:Notify>")
	latin := must(charset.Encode("windows-1252", []byte(text)))
	for name, in := range map[string]soap.Payload{
		"BOM":          {Bytes: []byte("\ufeff" + text), ContentType: "text/xml; charset=UTF-8"},
		"blank lines":  {Bytes: []byte("\r\n<?xml version=\"1.0\"?>" + text)},
		"Content-Type": {Bytes: latin, ContentType: `text/xml; charset="ISO-8859-1"`},
		"declaration":  {Bytes: append([]byte(`<?xml version="1.0" encoding="windows-1252"?>`), latin...), ContentType: "text/xml"},
		"UTF-16":       {Bytes: must(charset.Encode("utf-16le", []byte("\ufeff"+text))), ContentType: "text/xml; charset=utf-16"},
	} {
		if _, got, err := p.receive(in, ""); err != nil || got != `"Grüße"` {
			t.Errorf("%s: got %s, %v", name, got, err)
		}
	}
}

func TestMTOM(t *testing.T) {
	settings := orders()
	plain := newPeers(t, settings)
	settings.MTOM = true
	p := newPeers(t, settings)
	sent := must(p.send(soap.Call{Operation: "Upload", Body: value(`{"name":"f","content":"AAEC/w=="}`)}))
	wire := must(io.ReadAll(must(p.blobs.Open(*sent.Blob))))
	if !strings.Contains(string(wire), "\r\n\r\n\x00\x01\x02\xff\r\n") {
		t.Errorf("the content is not an attachment: %q", wire)
	}
	if _, got, err := p.receive(sent, ""); err != nil || !strings.Contains(got, `"size":4`) {
		t.Errorf("with mtom: got %s, %v; want a blob", got, err)
	}
	if _, got, err := plain.receive(soap.Payload{Bytes: wire, ContentType: sent.ContentType}, ""); err != nil || got != `{"name":"f","content":"AAEC/w=="}` {
		t.Errorf("without mtom: got %s, %v; want base64", got, err)
	}
	const parts = `multipart/related; boundary=b`
	for want, in := range map[string]soap.Payload{
		"truncated or malformed": {Bytes: wire[:len(wire)-20], ContentType: sent.ContentType},
		"has no attachment":      {Bytes: []byte(strings.Replace(string(wire), "cid:part1", "cid:other", 1)), ContentType: sent.ContentType},
		"no boundary":            {Bytes: wire, ContentType: "multipart/related"},
		"no root part":           {Bytes: []byte("--b\r\n\r\nx\r\n--b--"), ContentType: parts + `; start="<r>"`},
		"more than 1000 parts":   {Bytes: []byte(strings.Repeat("--b\r\n\r\nx\r\n", 1001) + "--b--"), ContentType: parts},
	} {
		_, _, err := p.receive(in, "")
		wantError(t, err, want)
	}
}

func TestUsernameToken(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	const password = `p<&>"ss`
	request := func(kind string) *soap.Message {
		p := newPeers(t, odb.SOAPClient{UsernameToken: kind, Username: "ada", Timestamp: true})
		return must(p.parse(must(p.send(soap.Call{Operation: "Op", Password: password, Now: now}))))
	}
	rules := func(kind string) *odb.SOAPServer {
		return &odb.SOAPServer{UsernameToken: kind, TokenWindow: odb.Duration(10 * time.Minute)}
	}
	for _, kind := range []string{odb.TokenText, odb.TokenDigest} {
		m := request(kind)
		token := must(m.Token(rules(odb.TokenAny), now.Add(-9*time.Minute)))
		if token.Username != "ada" || !token.Matches(password) || token.Matches("other") {
			t.Errorf("%s: the token does not identify its user and password", kind)
		}
		var nonces soap.Nonces
		if err := nonces.Use(token, now.Add(-9*time.Minute)); err != nil {
			t.Fatal(err)
		}
		if err := nonces.Use(token, now.Add(10*time.Minute)); !errors.Is(err, soap.ErrReplay) {
			t.Errorf("%s: a replay at the end of the window: got %v", kind, err)
		}
		for want, offset := range map[string]time.Duration{"check the client's clock": 11 * time.Minute, "not created within": -11 * time.Minute, "has expired": 6 * time.Minute} {
			_, err := m.Token(rules(kind), now.Add(offset))
			wantError(t, err, want)
		}
		if stored := string(m.Storable()); strings.Contains(stored, "Password") || !strings.Contains(stored, "<Op>") {
			t.Errorf("%s: stored %s, want the body without the token", kind, stored)
		}
	}
	_, err := request(odb.TokenText).Token(rules(odb.TokenDigest), now)
	wantError(t, err, "must use PasswordDigest")
	_, err = request(odb.TokenNone).Token(rules(odb.TokenAny), now)
	wantError(t, err, "is required")
}

// An envelope is either rejected or converted to a value that can be sent in a valid envelope.
func FuzzEnvelope(f *testing.F) {
	settings := orders()
	f.Add(envelope(`<o:Session><o:number>1</o:number></o:Session>`, echo), "text/xml")
	f.Add(envelope("", `<o:Echo rush="1"><id>1</id><customer i:type="t:Company"><name/><vat/></customer><extra><o:a b="c"/></extra></o:Echo>`), "")
	f.Add(envelope("", `<e:Fault><faultcode>e:Client</faultcode><detail><o:OutOfStock/></detail></e:Fault>`), "")
	f.Add("--b\r\n\r\n"+envelope("", echo)+"\r\n--b\r\nContent-ID: <a>\r\n\r\nx\r\n--b--", "multipart/related; boundary=b")
	f.Fuzz(func(t *testing.T, text, contentType string) {
		p, in := newPeers(t, settings), soap.Payload{Bytes: []byte(text), ContentType: contentType}
		if m, err := p.parse(in); err == nil {
			_, _, _ = p.client.Response(soap.Call{Operation: "Echo"}, m)
			_, _ = m.Token(&odb.SOAPServer{}, time.Time{})
		}
		r, input, err := p.receive(in, "")
		if err != nil {
			fault, _ := p.server.Fault(soap.V12, nil, soap.Failure{Code: soap.Sender, Message: err.Error()}, nil)
			if _, err := p.parse(soap.Payload{Bytes: fault}); err != nil {
				t.Fatalf("invalid fault %s: %v", fault, err)
			}
			return
		}
		body, err := soap.JSON(value(input))
		if err != nil || string(body) != input {
			t.Fatalf("the input %s is not canonical JSON: %v", input, err)
		}
		if sent, err := p.send(soap.Call{Operation: r.Info.Operation, Body: value(input)}); err == nil {
			if _, err := p.parse(sent); err != nil {
				t.Fatalf("invalid envelope %s: %v", sent.Bytes, err)
			}
		}
	})
}
