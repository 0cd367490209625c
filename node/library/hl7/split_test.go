package hl7_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/hl7"
)

func result(id string) string { return header + "\rPID|" + id + "\rOBX|4.1|F\r" }

// split lists the ID of each intact result, the number and line of each damaged part, and the file's error.
func split(r io.Reader) string {
	var out []string
	for s := must(hl7.NewSplitter(r, "", 300)); ; {
		p, err := s.Next()
		if errors.Is(err, io.EOF) {
			return strings.Join(out, " ")
		} else if err != nil {
			reason, _, _ := strings.Cut(strings.TrimPrefix(err.Error(), "hl7.syntax: "), ",")
			return strings.Join(append(out, reason), " ")
		}
		m, err := p.DecodeStandard()
		switch id, _ := m.Get("PID-1"); {
		case err != nil:
			out = append(out, fmt.Sprintf("!%d@%d", p.Number, p.Line))
		case len(m.Segments) == 3 && m.Segments[2].Fields[2] == "F":
			out = append(out, id)
		default:
			out = append(out, fmt.Sprintf("%q", p.Data))
		}
	}
}

func TestSplit(t *testing.T) {
	t.Parallel()
	const fhs, bhs = "FHS|^~\\&|A\r", "BHS|^~\\&|A\r"
	a, b, c := result("a"), result("ü"), result("c")
	open := func(m string) string { return strings.TrimSuffix(m, "\r") }
	batch := fhs + bhs + a + b + "BTS|2\r" + bhs + c + "BTS\rFTS|2\r"
	for want, files := range map[string][]string{
		"a ü c": {
			a + b + c, batch, open(batch), batch + "\x1a", "\x0b" + batch + "\x1c\r", "\ufeff" + batch, "\r\n " + a + "\r\r" + b + c + "\x00\x00",
			strings.ReplaceAll(batch, "\r", "\n"), strings.ReplaceAll(batch, "\r", "\r\n"), strings.ReplaceAll(batch, "|", "*"),
			open(a) + "\n" + open(b) + "\n" + open(c) + "\x1a", "\ufeff" + a + "\x1a\ufeff" + b + "\ufeff" + c, fhs + a + b + c + "FTS|1",
			"\x0b" + a + "\x1c\r\x0b" + open(b) + "\x1c\x0b" + c + "\x1c", string(must(charset.Encode("utf-16", []byte(batch)))),
			a + declaring("8859/1", "PID|\xfc\rOBX|1|F") + c, "\ufeff" + a + declaring("8859/1", "PID|ü\rOBX|1|F") + c,
		},
		"a !2@4 c": {
			a + b[:len(b)-4] + c, a + b[1:] + c, a + "X" + b[1:] + c, a + "MSH\rPID|x\r" + c, a + result("\xfc") + c, a + result("x\ry") + c,
			a + result(strings.Repeat("x", 300)) + c, a + result("x\x1cy") + c, open(a) + "\n" + b[2:] + c + "BTS|3",
			"\x0b" + a + "\x1c\x0b" + b + "\x0b" + c + "\x1c", "\x0b" + a + "\x1cOBX|6.9\r\x0b" + c + "\x1c",
			strings.ReplaceAll(a+"X"+b[1:]+c, "|", "*"), a + strings.Replace(b[1:], "&", "&#", 1) + c,
			strings.ReplaceAll(a, "|", "*") + b[10:] + c + "BTS|3", a + strings.ReplaceAll(b[10:], "|", "*") + c,
			a + "M" + c, a + "MS" + c, a + "ZIS" + b[12:] + c,
		},
		"a !2@4":                       {a + b[:len(b)-4], a + header[:30], a + "MS", a + "\x0b" + b},
		"!1@1 c":                       {"OBX|6.9\r" + c},
		"x\nMSH is high\nBTS c":        {result("x\nMSH is high\nBTS") + c},
		"":                             {"", "\r\n\x1a", fhs + bhs + "BTS|0\rFTS|1"},
		"a line 1: BHS has no BTS":     {bhs + a + b, bhs + a + bhs},
		"a line 1: FHS has no FTS":     {fhs + a + "BTS|1"},
		`a line 5: BTS-1 is "2"`:       {bhs + a + "BTS|2"},
		`a c line 9: FTS-1 is "seven"`: {fhs + a + c + "BTS|002\rFTS|seven"},
	} {
		for _, file := range files {
			if got := split(iotest.OneByteReader(strings.NewReader(file))); got != want {
				t.Errorf("%q: got %s, want %s", file, got, want)
			}
		}
	}
	if got := split(io.MultiReader(strings.NewReader(a+b), iotest.ErrReader(io.ErrUnexpectedEOF))); got != "a unexpected EOF" {
		t.Errorf("after a read error: %s", got)
	}
	for end := len("FHS"); end < len(batch)-len("|2\r"); end++ {
		if must(hl7.NewSplitter(strings.NewReader(batch[:end]), "", 300)).Verify() == nil {
			t.Errorf("%q is accepted", batch[:end])
		}
	}
}

func TestSplitAtHeaderWithoutStart(t *testing.T) {
	t.Parallel()
	for lost := 1; lost <= len(header)-len("P|2.5"); lost++ {
		for _, zeros := range []int{0, lost} {
			file := result("a") + strings.Repeat("\x00", zeros) + result("b")[lost:] + result("c")
			if got := split(strings.NewReader(file)); got != "a !2@4 c" {
				t.Errorf("%q: got %s", file, got)
			}
		}
	}
}

func TestSplitAcceptsCompleteMessages(t *testing.T) {
	t.Parallel()
	for _, last := range []string{header, header + "\rOBX|1|TX|N||ok", header + "\rZSH|" + header[9:]} {
		if got := split(strings.NewReader(header + "\rOBX|1|NM|K||5|mmol|3-5|H\r" + last)); !strings.HasSuffix(got, fmt.Sprintf(" %q", last)) {
			t.Errorf("%q: got %s", last, got)
		}
	}
}

// No text alters the message after it, and the result does not depend on how the file is read.
func FuzzSplit(f *testing.F) {
	f.Add(admission)
	f.Add("\x0bBHS|^~\\&\n" + header + "\nBTS|1\x1c\r\ufeff\x1a")
	f.Fuzz(func(t *testing.T, text string) {
		file := result("a") + text + "\x1c" + result("c")
		got := split(strings.NewReader(file))
		if again := split(iotest.OneByteReader(strings.NewReader(file))); again != got || !strings.HasSuffix(got, " c") && !strings.Contains(got, "line ") {
			t.Fatalf("%q: got %s and %s", file, got, again)
		}
	})
}

func TestPartAsFile(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		declaring("8859/1", "PID|\xfc\rOBX|1|F"):         "ü",
		"\ufeff" + declaring("8859/1", "PID|ü\rOBX|1|F"): "ü",
		header + "\rPID|ü" + result("c"):                 "!1@1",
		result("ü") + "NTE|" + strings.Repeat("x", 300):  "",
	} {
		p := must(must(hl7.NewSplitter(strings.NewReader(file), "", 300)).Next())
		if got := split(strings.NewReader(string(p.File()))); got != want || !strings.Contains(p.Text(), "ü") {
			t.Errorf("%q: got %s and %q, want %s", file, got, p.Text(), want)
		}
	}
}
