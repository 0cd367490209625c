package propose

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

// outline writes each line as NAME[<PARENT][!] PREFIX, with the width and the total of each column.
func outline(lines []model.Line) string {
	var texts []string
	for _, l := range lines {
		text := strings.TrimSuffix(l.Name+"<"+l.Under, "<") + map[bool]string{true: "!"}[l.Once] + " " + l.Starts
		for _, c := range l.Columns {
			text += fmt.Sprint(" ", c.Width)
			if c.Total != nil {
				text += fmt.Sprint(c.Total.Op, c.Total.From)
			}
		}
		texts = append(texts, strings.TrimSpace(text))
	}
	return strings.Join(texts, "; ")
}

func TestLayouts(t *testing.T) {
	for _, c := range []struct{ name, sample, format, want string }{
		{
			"stock.txt", "00W1  20270301\n10A1001 Hex bolt    000012500+\n10A1002 Nut         000000750-\n10B2001 Washer, 8mm 000100000+\n99000003000000111750\n", "fixed",
			"header! 00 4 8; detail 10 6 12 10; trailer! 99 6count[detail] 12sum[detail.number3]",
		},
		{
			"pay.csv", "H20270301ACME\nD1234567800001250Smith, Ann\nD2345678100000075Kurz\nD3456781200099000Li\nT00005\n", "fixed",
			"header! H 8 4; detail D 8 8 10; trailer! T 5count[]",
		},
		{
			"orders.dat", "HDR20270301\nORD4711  Meier\nPOSA1    00002\nPOSB2    00010\nORD4712  Kurz\nPOSA1    00001\nEND00002\n", "fixed",
			"header! HDR 8; line_ORD ORD 6 5; line_POS<line_ORD POS 6 5; trailer! END 5count[line_ORD]",
		},
		{
			"batch.ach", "1 BANK 20270301\n5 PAYROLL      1\n6 Ann   0000001250\n6 Kurz  0000000075\n6 Li    0000099000\n82000000037113\n9 0000037113\n", "fixed",
			"header! 1 6 8; line_5 5 14 1; line_6<line_5 6 1 6 10; line_8<line_5! 8 3 6count[line_6] 4; trailer! 9 1 6count[line_6] 4",
		},
		{"plain.txt", "A1001  Bolt      00012\nA1002  Nut       00300\nB2001  Washer    00007\n", "fixed", "detail  7 10 5"},
		{
			"bank.csv", "H;20270301\nD;A1;Meier;12,50\nD;B2;\"Kurz; Li\";0,75\nT;2;13,25\n", "csv",
			"header! H 0; detail D 0 0 0; trailer! T 0count[detail] 0sum[detail.column3]",
		},
		{"saved.csv", "H,20270301,,\nD,A1,x,1\nD,B2,y,7\nT,8,,\n", "csv", "header! H 0 0 0; detail D 0 0 0; trailer! T 0sum[detail.column3] 0 0"},
	} {
		text := Delimited(c.sample)
		if text == nil {
			text = NewText(c.sample, "")
		}
		if format, got := Format(c.name, []byte(c.sample)), outline(text.Layout(false)); format != c.format || got != c.want {
			t.Errorf("%s: got %s with\n%s; want %s with\n%s", c.name, format, got, c.format, c.want)
		}
	}
}

func TestTablesHaveNoLayout(t *testing.T) {
	for _, sample := range []string{
		"TYPE;NAME\nA;x\nA;y\nB;z\n", "ID,QTY\n1,2\n2,3\n", "1,2,3\n1,2,4\n2,5,\n", "sku;qty\nA1;2\nA1;3\nTotal;5;x\n", "Report 2027\nSKU,QTY\nA1001,2\nA1002,3\n",
		"SKU\nA1001\nA1002\n", "NUMBER\n10001\n10002\n10003\n",
	} {
		if format := Format("a.csv", []byte(sample)); Delimited(sample) != nil || format != "csv" {
			t.Errorf("%q is taken for a layout in %s", sample, format)
		}
	}
}

func TestLoops(t *testing.T) {
	for body, want := range map[string]string{
		"DESADV'NAD+BY'LIN+1'QTY+12:1": "NAD; TOD; TDT; EQD; PAC; LIN; PCI<LIN; LOC<LIN; QVR<LIN; UNS; CNT",
		"QUOTES'NAD+BY'LIN+1'UNS+S":    "NAD; LIN; UNS",
		"ORDERS'CUX+2'NAD+BY'LIN+1":    "CUX; TAX; NAD; PAT; PYT; TDT; TOD; ALC; LIN; PAC<LIN; LOC<LIN; TAX<LIN; NAD<LIN; ALC<LIN; SCC<LIN; UNS; ALC<UNS",
	} {
		if messageType, lines := Loops("edifact", "", []byte("UNH+1+"+body+"'UNT+5+1'")); messageType != body[:6] || outline(lines) != want {
			t.Errorf("%s: got %s with %s, want %s", body, messageType, outline(lines), want)
		}
	}
}

func FuzzLayout(f *testing.F) {
	f.Add("00W1\n10A 0012+\n10B 0003-\n99002\n")
	f.Add("H;1\nO;1\nI;2;3\nO;2\nI;2;3\nT;6\n")
	f.Fuzz(func(t *testing.T, sample string) {
		Format("a.txt", []byte(sample))
		for _, delimiter := range []string{"", ";"} {
			text := NewText(sample, delimiter)
			if lines := text.Layout(true); len(text.Examples(lines)) != len(lines) {
				t.Error("a line has no example")
			}
		}
	})
}
