package reader

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/notation"
)

// BenchmarkFile reads 10,000 records. Their integers never confirm a notation, so its check reads all of them too.
func BenchmarkFile(b *testing.B) {
	const count, article = 10_000, `{"sku": "A%[1]d", "name": "Schraube M8, grün", "qty": %[1]d, "price": 12.50, "day": "2027-01-08", "status": "active"}`
	order := `<order id="PO-%[1]d"><buyer><name>Müller &amp; Co</name><city>Kiel</city></buyer><day>2027-01-08</day><status>active</status>` +
		strings.Repeat("<line><sku>A%[1]d</sku><qty>%[1]d</qty><price>12.50</price></line>", 4) + "</order>\n"
	for _, s := range []sample{
		{"csv", Settings{Format: "csv"}, "sku,name,qty,price,day,status\n" + repeat(count, "A%[1]d,\"Schraube M8, grün\",%[1]d,12.50,2027-01-08,active\n")},
		{"jsonl", Settings{Format: "jsonl"}, repeat(count, article+"\n")},
		{"json", Settings{Format: "json"}, "[" + repeat(count, article+",\n") + "{}]"},
		{"xml", Settings{Format: "xml", Records: []string{"orders", "order"}}, "<orders>" + repeat(count, order) + "</orders>"},
	} {
		b.Run(s.name+"/read", func(b *testing.B) {
			for b.Loop() {
				for _, err := range s.open(b).Batches(b.Context()) {
					if err != nil {
						b.Fatal(err)
					}
				}
			}
		})
		b.Run(s.name+"/notation", func(b *testing.B) {
			columns := []notation.Column{{Path: []string{"qty"}, Read: "point"}}
			if s.name == "xml" {
				columns[0].Path = []string{"line", "qty"}
			}
			for b.Loop() {
				if _, err := s.open(b).CheckNotation(b.Context(), columns); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
