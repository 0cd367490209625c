package edi_test

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/edi"
	"signalbox.internal/node/library/fault"
)

// message has the values of each segment by their names, and its tag as "".
type message []map[string]any

func read(format, text string) (all []message, _ error) {
	r, err := edi.NewReader(strings.NewReader(text), format, "", 1<<20)
	var splitter edi.Splitter
	for err == nil {
		var m edi.Message
		if m, err = r.Next(); err != nil {
			break
		}
		var segments message
		for segment := range strings.SplitSeq(m.Text, "\n") {
			names, values, err := splitter.Split(m.Syntax, segment)
			if err != nil {
				return nil, err
			}
			named := map[string]any{"": edi.Tag(segment)}
			for i, name := range names {
				named[name] = values[i]
			}
			segments = append(segments, named)
		}
		all = append(all, segments)
	}
	if errors.Is(err, io.EOF) {
		return all, nil
	}
	return nil, err
}

// writer writes a random interchange, and notes its messages.
type writer struct {
	edi.Syntax
	random   *rand.Rand
	letters  []rune
	text     strings.Builder
	messages []message
}

func (w *writer) segment(tag string, elements ...[]string) {
	named := map[string]any{"": tag}
	w.text.WriteString(tag)
	for i, components := range elements {
		for j, value := range components {
			w.text.WriteByte([]byte{w.Element, w.Component}[min(j, 1)])
			for _, r := range value {
				if slices.Contains([]rune{rune(w.Element), rune(w.Component), rune(w.Terminator), rune(w.Release)}, r) {
					w.text.WriteByte(w.Release)
				}
				w.text.WriteRune(r)
			}
			if value != "" {
				named[fmt.Sprintf("%s-%d.%d", tag, i+1, j+1)] = value
			}
		}
	}
	w.text.WriteByte(w.Terminator)
	if last := len(w.messages) - 1; last >= 0 && !slices.Contains([]string{"UNT", "UNZ", "SE", "GE", "IEA"}, tag) {
		w.messages[last] = append(w.messages[last], named)
	}
}

func (w *writer) simple(tag string, values ...any) {
	var elements [][]string
	for _, v := range values {
		elements = append(elements, strings.Split(fmt.Sprint(v), ":"))
	}
	w.segment(tag, elements...)
}

func (w *writer) body() (count int) {
	for count = range 1 + w.random.IntN(8) {
		elements := make([][]string, 1+w.random.IntN(5))
		for i := range elements {
			for range 1 + w.random.IntN(3) {
				value := []rune{'x'}[:w.random.IntN(2)]
				for range len(value) * w.random.IntN(6) {
					value = append(value, w.letters[w.random.IntN(len(w.letters))], 'y')
				}
				elements[i] = append(elements[i], string(value))
			}
		}
		w.segment([]string{"LIN", "QTY", "DTM", "FTX"}[w.random.IntN(4)], elements...)
	}
	return count + 1
}

// interchange returns a random one. With isUsual, it has the usual separators, and only ASCII.
func interchange(random *rand.Rand, format string, isUsual bool) (string, []message) {
	w := &writer{random: random, letters: []rune("ISA UNB 1.,")}
	signs := []byte("+:'?*>~|!")
	if format == edi.X12 {
		signs = []byte("*>~?+:'|!")
	}
	if !isUsual {
		random.Shuffle(len(signs), func(i, j int) { signs[i], signs[j] = signs[j], signs[i] })
		w.letters = append(w.letters, 'ü', '€')
	}
	w.Syntax = edi.Syntax{Element: signs[0], Component: signs[1], Terminator: signs[2]}
	count := 1 + random.IntN(4)
	if format == edi.X12 {
		w.letters = append(w.letters, []rune(string(signs[3:]))...)
		isa := strings.Split("ISA,00,          ,00,          ,ZZ,A              ,ZZ,B              ,270301,1000,U,00401,000000077,0,P,", ",")
		w.text.WriteString(strings.Join(isa, string(w.Element)) + string(w.Component) + string(w.Terminator))
		w.simple("GS", "PO", "A", "B", 20270301, 1000, 5, "X", "004010")
	} else {
		w.Release, w.letters = signs[3], append(w.letters, []rune(string(signs))...)
		fmt.Fprintf(&w.text, "UNA%c%c.%c %c", w.Component, w.Element, w.Release, w.Terminator)
		w.simple("UNB", "UNOC:3", "A", "B", "270301:1000", 77)
	}
	for i := range count {
		w.messages = append(w.messages, nil)
		if format == edi.X12 {
			w.simple("ST", 850, 1000+i)
			w.simple("SE", w.body()+2, 1000+i)
		} else {
			w.simple("UNH", i+1, "ORDERS:D:96A:UN")
			w.simple("UNT", w.body()+2, i+1)
		}
	}
	if format == edi.X12 {
		w.simple("GE", count, 5)
		w.simple("IEA", 1, "000000077")
	} else {
		w.simple("UNZ", count, 77)
	}
	return w.text.String(), w.messages
}

func wrapped(text string, width int, lineEnd string) string {
	var lines []string
	for line := range slices.Chunk([]byte(text), width) {
		lines = append(lines, string(line))
	}
	return strings.Join(lines, lineEnd) + lineEnd
}

func TestRoundTrip(t *testing.T) {
	random := testkit.Rand(t)
	for i := range 400 {
		format := []string{edi.EDIFACT, edi.X12}[i%2]
		text, want := interchange(random, format, false)
		for _, saved := range []string{text, "\ufeff" + text + "\r\n\r\n\x1a", wrapped(text, 80, "\r\n"), wrapped(text, 20+random.IntN(100), "\n")} {
			if got, err := read(format, saved); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("%q: got %v, %v; want %v", saved, got, err, want)
			}
		}
		if got, err := read(format, text+"\n"+text); err != nil || len(got) != 2*len(want) {
			t.Fatalf("%q twice: got %d messages, %v", text, len(got), err)
		}
	}
}

// Only the last terminator can be missing.
func TestEveryTruncationFails(t *testing.T) {
	random := testkit.Rand(t)
	for i := range 20 {
		format := []string{edi.EDIFACT, edi.X12}[i%2]
		text, _ := interchange(random, format, false)
		for length := 1; length < len(text)-1; length++ {
			if _, err := read(format, text[:length]); err == nil {
				t.Fatalf("%q is accepted", text[:length])
			}
		}
	}
}

const isa = "ISA*00*          *00*          *ZZ*A              *ZZ*B              *270301*1000*^*00501*000000077*0*P*:~"

func TestValues(t *testing.T) {
	unb := func(charset, body string) string {
		return "UNB+" + charset + "+A+B+1+7'UNH+1+X'" + body + "'UNT+3+1'UNZ+1+7'"
	}
	for text, want := range map[string]string{
		unb("UNOC:3", "FTX+M\xfcller"):  "Müller",
		unb("UNOC:3", "FTX+Müller"):     "Müller",
		unb("UNOE:3", "FTX+\xc3\xbb"):   "УЛ",
		unb("UNOC:3", "FTX+Why?not??*"): "Why?not?*",
		unb("UNOC:4", "FTX+a:1**c"):     "[a  c]",
		"UNH+1+X'FTX+a*b'UNT+3+1":       "a*b",
		"UNB\x1dUNOB\x1f1\x1dA\x1dB\x1d1\x1d7\x1cUNH\x1d1\x1dX\x1cFTX\x1da+b\x1cUNT\x1d3\x1d1\x1cUNZ\x1d1\x1d7\x1c": "a+b",
		"UNB+UNOA:3+A+B+1+7'UNG+X+A+B+1+5'UNH+1+X'FTX+a'UNT+3+1'UNE+1+5'UNZ+1+7'":                                   "a",
		isa + "TA1*1~GS*PO*A*B*1*1*5~ST*850*1~FTX*a^b~SE*3*1~GE*1*5~IEA*1*77~":                                      "[a b]",
		strings.Replace(isa, "00501", "00401", 1) + "GS*PO*A*B*1*1*5~ST*850*1~FTX*a^b~SE*3*1~GE*1*5~IEA*1*77~":      "a^b",
	} {
		format := map[byte]string{'U': edi.EDIFACT, 'I': edi.X12}[text[0]]
		if got, err := read(format, text); err != nil || fmt.Sprint(got[0][1]["FTX-1.1"]) != want {
			t.Errorf("%q: got %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestErrors(t *testing.T) {
	const unb, gs = "UNB+UNOC:3+A+B+1+7'", "GS*PO*A*B*1*1*5~"
	for text, want := range map[string]string{
		unb + "\nUNH+1+X'\nUNH+2+X'":                     "line 3, segment 3: the message that starts on line 2 has no trailer UNT",
		unb + "BGM+1'":                                   "BGM is outside a message",
		unb + "UNT+2+1'":                                 "UNT has no header UNH",
		unb + "UNH+1+X'FTX+O'Neil'":                      "the segment has no tag",
		unb + "UNH+1+X'UNT+2+2'":                         `the reference "2", but its header UNH has "1"`,
		unb + "UNG+X+A+B+1+5'UNH+1+X'UNT+2+1'UNE+2+5'":   `UNE counts "2" messages, but the group has 1`,
		unb + "UNH+1+X'UNT+2+1'UNZ+1+7'<html>":           "an EDIFACT interchange starts with UNB",
		"UNB+UNOW:4+A+B+1+7'UNH+1+\xfc'UNT+2+1'UNZ+1+7'": "not valid in its character set",
		"UNA::.? '" + unb:                                "six different service characters",
		"UNB+UNOC:4+A+B+1+7'UNH+1+X'FTX+" + strings.Repeat("*", 900) + "a:b:c'UNT+3+1'": "too many empty repetitions",
		isa + "ST*850*1~":                             "the header GS of a group is absent",
		isa + gs + "ST*850*1~BIN*1*~~":                "binary data",
		isa + gs + "ST*850*1~SE*2*1~GE*1*5~IEA*2*77~": `IEA counts "2" groups`,
		isa + gs + "ST*850*1~SE*2*1~IEA*1*77~":        "has no trailer GE",
		isa[:60]:                                      "ISA is incomplete",
	} {
		format := map[byte]string{'U': edi.EDIFACT, 'I': edi.X12}[text[0]]
		if _, err := read(format, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.100q: got %v, want %s", text, err, want)
		}
	}
	for _, body := range []string{"FTX+" + strings.Repeat("x", 2<<20), strings.Repeat("FTX+x'", 1<<19)} {
		if _, err := read(edi.EDIFACT, unb+"UNH+1+X'"+body); fault.Code(err) != fault.Limit {
			t.Errorf("a large message: got %v, want the limit", err)
		}
	}
}

func FuzzReader(f *testing.F) {
	for _, format := range []string{edi.EDIFACT, edi.X12} {
		text, _ := interchange(rand.New(rand.NewPCG(1, 1)), format, true)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, format := range []string{edi.EDIFACT, edi.X12} {
			got, err := read(format, text)
			if padded, errPadded := read(format, text+"\r\n"); err == nil && len(got) > 0 && errPadded == nil && len(padded) != len(got) {
				t.Errorf("a final line end changes %d messages to %d", len(got), len(padded))
			}
		}
	})
}
