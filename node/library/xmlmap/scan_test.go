package xmlmap

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/ordered"
)

// dump writes every property of a tree.
func dump(to *strings.Builder, n *node) {
	fmt.Fprintf(to, "(%d %q", n.at, n.text)
	if n.name != nil {
		fmt.Fprintf(to, " %#v", *n.name)
	}
	for _, a := range n.attrs {
		fmt.Fprintf(to, " %#v=%q", *a.name, a.val)
	}
	for _, kid := range n.kids {
		fmt.Fprint(to, kid.parent == n)
		dump(to, kid)
	}
	to.WriteByte(')')
}

// scanLikeDecoder checks that the scanner and encoding/xml agree on a document, and reports whether they
// accept it with the default options.
func scanLikeDecoder(t *testing.T, doc []byte) (accepted bool) {
	t.Helper()
	for _, o := range []ParseOptions{{MaxNodes: 6}, {Strip: true}, {Namespaces: map[string]string{"x": "urn:x"}}, {}} {
		r := newReader(o)
		err := r.scan(doc)
		tree, wantErr := newReader(o).decode(doc)
		if accepted = wantErr == nil; (err == nil) != accepted {
			t.Fatalf("%q with %+v: got the error %v, want %v", doc, o, err, wantErr)
		}
		if !accepted {
			continue
		}
		var got, want strings.Builder
		dump(&got, r.doc)
		if dump(&want, tree); got.String() != want.String() {
			t.Fatalf("%q with %+v:\n got %s\nwant %s", doc, o, &got, &want)
		}
	}
	return accepted
}

func scanSamples() []string {
	return []string{
		`<a/>`, `<a>x</a>`, `<a b="c">x<d e='f' g="h"/>y</a>`, "<a>\r\n\t<b>K\u00f6ln</b>\r\n</a>\n",
		`<?xml version="1.0" encoding="latin1"?><!DOCTYPE a><a>x<!-- c -->y<![CDATA[<]]>z<?p i?>&amp;</a>`,
		"<p:a xmlns:p=\"urn:x\" xmlns='urn:d' p:n=\"1\t2\"\r\n m='&#10;'><p:b-1.c/><_ xmlns=''></_ ></p:a>",
		`<a xmlns:i="http://www.w3.org/2001/XMLSchema-instance" xmlns:p="urn:x"><b i:type="p:T"/><é ü="/"/></a>`,
	}
}

func TestScanLikeDecoder(t *testing.T) {
	t.Parallel()
	pieces := []string{
		"", "<", ">", "/", "</", "/>", "=", `"`, "'", ":", " ", "\t", "\n", "\r", "\r\n", "a", "Z", "_", "-", ".", "1", "@", "[", "`", "{", "p:", "é", "\u00d7",
		"\x00", "\x1f", "\x7f", "\xc3", "\xff", "\ufffd", "\ufffe", "\xed\xa0\x80", "\U0001F600", "]", "]]", "]]>", "&", "&lt;", "&#13;", "&#0;", "&x;",
		"<a>", "</a>", "<b/>", ` n="1"`, `n='"'`, ` n = "1"`, ` xmlns:p="urn:y"`, "<!---->", "<![CDATA[]]>", "<?xml?>", "<?p?>", "<!DOCTYPE a>",
	}
	random, samples, rounds, accepted := testkit.Rand(t), scanSamples(), 10_000, 0
	if testkit.In(testkit.Chaos) {
		rounds = 500_000
	}
	for range rounds {
		doc := []byte(samples[random.IntN(len(samples))])
		for range 1 + random.IntN(3) {
			at := random.IntN(len(doc) + 1)
			doc = slices.Replace(doc, at, min(len(doc), at+random.IntN(4)/2), []byte(pieces[random.IntN(len(pieces))])...)
		}
		if scanLikeDecoder(t, doc) {
			accepted++
		}
	}
	if accepted < rounds/20 || accepted > rounds/2 {
		t.Errorf("%d of %d documents are accepted, so one outcome is hardly tested", accepted, rounds)
	}
	order := file(t, "ubl-order.xml")
	for _, doc := range [][]byte{orderOf20(), order, bytes.ReplaceAll(order, []byte("\n"), []byte("\r\n")), file(t, "ecb-daily.xml")} {
		if !scanLikeDecoder(t, doc) {
			t.Errorf("%.80q is rejected", doc)
		}
	}
}

func FuzzScan(f *testing.F) {
	for _, doc := range scanSamples() {
		f.Add([]byte(doc))
	}
	f.Fuzz(func(t *testing.T, doc []byte) { scanLikeDecoder(t, doc) })
}

// orderOf20 returns an order with 20 lines and no white space.
func orderOf20() []byte {
	var doc strings.Builder
	doc.WriteString(`<Order xmlns="urn:o" xmlns:a="urn:a" xmlns:b="urn:b"><b:ID>PO-1</b:ID>`)
	for i := range 20 {
		fmt.Fprintf(&doc, `<a:Line><b:ID>%d</b:ID><b:Quantity unitCode="C62">%d</b:Quantity><a:Price><b:Amount currencyID="USD">12.25</b:Amount></a:Price>`+
			`<a:Item><b:Name>LED lamp %[1]d W</b:Name><a:Seller><b:ID>LAMP-%[1]d</b:ID></a:Seller></a:Item></a:Line>`, i, i+1)
	}
	return []byte(doc.String() + "</Order>")
}

func BenchmarkOrderToJSON(b *testing.B) {
	doc := orderOf20()
	b.SetBytes(int64(len(doc)))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := ordered.Append(nil, must(Parse(doc, ParseOptions{})), 0); err != nil {
			b.Fatal(err)
		}
	}
}

// Names are cached and the tree's memory is reused, within a document and from one to the next.
func TestParseRetainsNothing(t *testing.T) {
	t.Parallel()
	const doc = `<r xmlns:p="urn:a" xmlns:q="urn:b"><p:x/><q:x/><s xmlns:p="urn:b"><p:x/></s><p:x/></r>`
	const want = `{"r":{"a:x":["",""],"b:x":"","s":{"b:x":""}}}`
	o := ParseOptions{Namespaces: map[string]string{"a": "urn:a", "b": "urn:b"}}
	for _, size := range []int{0, 3, pooledNodes/2 - 1, pooledNodes / 2, 3 * pooledNodes} {
		before := must(Parse([]byte(doc), o))
		other := "<o>" + strings.Repeat(`<e a="1">text</e>`, size)
		must(Parse([]byte(other+"</o>"), o))
		if _, err := Parse([]byte(other), o); err == nil {
			t.Error("a truncated document was accepted")
		}
		for _, result := range []*ordered.Object{before, must(Parse([]byte(doc), o))} {
			if got := string(must(result.MarshalJSON())); got != want {
				t.Errorf("with %d other elements: got %s, want %s", size, got, want)
			}
		}
	}
}
