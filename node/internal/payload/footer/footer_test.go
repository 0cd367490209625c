package footer_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/footer"
)

// split returns the table of all lines but the last, and that line.
func split(text string) (table footer.Table, last footer.Row) {
	lines := strings.Split(text, "\n")
	width := strings.Count(lines[0], ";") + 1
	for i, line := range lines {
		last = footer.Row{Cells: strings.Split(line, ";")}
		last.Irregular = len(last.Cells) != width
		if i < len(lines)-1 {
			table.Add(last)
		}
	}
	return table, last
}

func TestLastRow(t *testing.T) {
	t.Parallel()
	const records = "A1;Bolt;4;1.200,50\nA2;Nut;6;0,25\n"
	for text, want := range map[string]struct{ total, footer bool }{
		records + "Total;;10;1.200,75":            {true, true},
		records + ";Gesamtsumme:;;1200,75 €":      {true, true},
		records + "SUMME;netto;10;1.200,75":       {true, true},
		records + "Grand total;;10;600,38":        {true, true},
		records + "Region North Total;;10;":       {true, true},
		records + "Total;1200,75":                 {true, true},
		"a;0.1\nb;0.2\nSum;0.30000000000000004":   {true, true},
		"a;$1,000.00\nb;-$250\nTotal;$750.00":     {true, true},
		"a;1\nb;2\nc;3\nd;4\ne;5\nTotal sales;15": {true, true},
		"2027;a;1;1\n2027;b;2;1\n2027;Total;3;2":  {true, true},
		"1;a;x;4\n2;b;y;5\n99999;Gesamt;;9":       {true, true},
		"2;a\n5;b\n7;Total":                       {true, true},
		"1;a;2\n2;b;3\n3;Total;5":                 {false, true},
		"1;a;2x\n2;b;3\n3;Total;70":               {false, true},
		"a;1\nb;2\nSumme netto (EUR):;3":          {true, true},

		"a;1.25\nx;1;50\nTotal;2.75":                     {true, true},
		"a;1.25\nx;1.o0\nTotal;2.25":                     {true, true},
		"a;1.25\nb;2.25\nx;1,50\nTotal;5.00":             {true, true},
		"a;5\nx;-1;50\nTotal;3.5":                        {true, true},
		"a;5\nb;-1\nx;?\nTotal;2":                        {true, true},
		records + "A3;Pin;1;1;00\nTotal;;11;1.201,75":    {true, true},
		records + "A3;Pin;1;1,o0\nTotal;net;11;1.201,75": {true, true},
		"a;10\nb;20\nx;1o\nTotal;25":                     {},
		"a;10\nb;20\nx;1;50\nTotal;25":                   {},
		"a;1\nb;2\nc;3.5\nTotal;9":                       {},
		"a;1\nb;red\nc;blue\nTotal;9":                    {},
		"a;1\nNorth\nb;2\nTotal;9":                       {},

		"Aral;1\nShell;2\nTotal Energies;3":                                   {false, true},
		"1001672;Kota Raya;3.1454957;101.698\n1001680;Total;3.146;101.698695": {false, true},
		records + "Total;;11;":                                                {false, true},
		records + ";;10;1.200,75":                                             {false, true},
		records + "Exported on 1 March 2027":                                  {false, true},
		records + "All prices are net;;;":                                     {false, true},
		records + "T;2":                                                       {false, true},
		"a;1\nb;2\nCount;2":                                                   {false, true},
		"D1\nD2\nT000002":                                                     {false, true},
		records + "Total;Engine oil;3;9,90":                                   {},
		records + "Total;Engine oil;10;9,90":                                  {},
		records + "A3;Total;10;1.200,75":                                      {},
		records + "Totalizer;;10;":                                            {},
		records + "Summer tire;;10;":                                          {},
		records + "End cap;Steel;1;0,10":                                      {},
		records + "A3;;;":                                                     {},
		records + "A3;Was":                                                    {},
		"a;0\nb;0\nTotal;0":                                                   {},
		"a;1\nb;2\nc;3":                                                       {},
		"A0001\nA0002\nA0003":                                                 {},
	} {
		table, last := split(text)
		if total, isFooter := table.IsTotal(last), table.IsFooter(last); total != want.total || isFooter != want.footer {
			t.Errorf("%q: got total %t and footer %t; want %+v", text, total, isFooter, want)
		}
	}
}

func FuzzLastRow(f *testing.F) {
	f.Add("a;1,5\nb;2 €\nTotal;3,5")
	f.Add("a\n;1e999;\n")
	f.Fuzz(func(t *testing.T, text string) {
		if table, last := split(text); table.IsTotal(last) && !table.IsFooter(last) {
			t.Errorf("%q ends with a total that is no footer", text)
		}
	})
}
