package hl7_test

import (
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/hl7"
)

const (
	header    = `MSH|^~\&|HIS|NORTH|LAB|SOUTH|20260301101500||ADT^A01^ADT_A01|M1|P|2.5`
	admission = header + "\r" + `PID|1||4711^^^NORTH&1.2.3&ISO~X9^^^SSA||Doe^John||""` + "\r" +
		`OBX|1|TX|||a\F\b\S\c\T\d\R\e\E\f\.br\g` + "\r" + `OBX|2|FT|||\H\high\N\ \T\ rising` + "\r"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func declaring(charset, rest string) string { return header + "||||||" + charset + "\r" + rest + "\r" }

func TestGet(t *testing.T) {
	t.Parallel()
	m := must(hl7.ParseStandard(admission))
	for path, want := range map[string]string{
		"MSH-1": "|", "MSH-2": `^~\&`, "MSH-3": "HIS", "MSH-9.2": "A01", "PID-5": "Doe", "PID-5.2": "John", "PID-5.3": "",
		"PID-3.4.2": "1.2.3", "PID-3[2]": "X9", "PID-3[2].4": "SSA", "PID-3[3]": "", "PID-1.1.1": "1", "PID-1.2": "", "PID-7": "",
		"OBX-5": "a|b^c&d~e\\f\ng", "OBX[2]-5": `\H\high\N\ & rising`, "OBX[3]-5": "", "ZZZ-1": "",
	} {
		if got, err := m.Get(path); got != want || err != nil {
			t.Errorf("%s is %q, %v; want %q", path, got, err, want)
		}
	}
	for _, path := range []string{"", "PID", "PID-0", "pid-1", "PID.5", "PID-5.1.1.1", "PID[0]-1"} {
		if _, err := m.Get(path); fault.Code(err) != "hl7.path" {
			t.Errorf("%q: got %v, want hl7.path", path, err)
		}
	}
}

func TestJSON(t *testing.T) {
	t.Parallel()
	text := must(json.Marshal(must(hl7.ParseStandard(admission))))
	want := `{"PID":{"1":"1","3":{"repeat":[["4711","","",["NORTH","1.2.3","ISO"]],["X9","","","SSA"]]},"5":["Doe","John"],"7":{"escaped":"\"\""}}}`
	if !strings.Contains(string(text), want) {
		t.Errorf("got %s, want it to contain %s", text, want)
	}
	var m hl7.Message
	if err := json.Unmarshal(text, &m); err != nil {
		t.Fatal(err)
	}
	if got := must(m.Format()); got != admission {
		t.Errorf("after a round trip: %q, want %q", got, admission)
	}
}

func TestDecode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ data, fallback, want, code string }{
		"UTF-8 by default":          {data: header + "\rNTE|Müller", want: "Müller"},
		"byte order mark":           {data: "\ufeff" + header + "\rNTE|Müller", want: "Müller"},
		"declared":                  {data: declaring("8859/2", "NTE|\xa3\xf3d\xbc"), fallback: "utf-8", want: "Łódź"},
		"fallback":                  {data: header + "\rNTE|\x80", fallback: "windows-1252", want: "€"},
		"declared ASCII":            {data: declaring("ASCII", "NTE|Müller"), want: "Müller"},
		"delimiter as a trail byte": {data: declaring("BIG-5", "NTE|\xa5\x7c"), want: "四"},
		"hexadecimal":               {data: declaring("8859/1", `NTE|M\XFC\ller`), want: "Müller"},
		"split hexadecimal":         {data: header + "\r" + `NTE|\XC3\\XBC\`, want: "ü"},
		"CRLF":                      {data: header + "\r\nNTE|a\r\n", want: "a"},
		"LF":                        {data: header + "\nNTE|a\nPID|1\n", want: "a"},
		"LF in a field":             {data: header + "\rNTE|a\nb\r", want: "a\nb"},
		"unescaped backslashes":     {data: header + "\r" + `NTE|C:\temp\a\T\b\`, want: `C:\temp\a&b\`},
		"other delimiters":          {data: "MSH*:+?!#*A\rNTE*a|?F??P?:b", want: "a|*#"},

		"undeclared":          {data: header + "\rNTE|M\xfcller", code: "hl7.charset"},
		"unknown set":         {data: declaring("KLINGON", "NTE|a"), code: "hl7.charset"},
		"invalid hexadecimal": {data: header + "\r" + `NTE|\XFC\`, code: "hl7.charset"},
		"empty":               {code: "hl7.syntax"},
		"no delimiters":       {data: "MSH\rPID", code: "hl7.syntax"},
		"no header":           {data: "PID|1", code: "hl7.syntax"},
		"batch":               {data: "FHS|^~\\&\r" + header, code: "hl7.syntax"},
		"two messages":        {data: admission + admission, code: "hl7.syntax"},
		"equal delimiters":    {data: `MSH|^^\&|A`, code: "hl7.syntax"},
		"CR in a field":       {data: header + "\rNTE|a\rand b", code: "hl7.syntax"},
		"too many fields":     {data: header + "\rNTE" + strings.Repeat("|", hl7.MaxField+1) + "a", code: "hl7.limit"},
		"too many values":     {data: header + "\rNTE|" + strings.Repeat("^", hl7.MaxValues), code: "hl7.limit"},
	} {
		m, err := hl7.DecodeStandard([]byte(tc.data), tc.fallback)
		if got := must(m.Get("NTE-1")); got != tc.want || fault.Code(err) != tc.code {
			t.Errorf("%s: got %q, %v; want %q, code %q", name, got, err, tc.want, tc.code)
		}
	}
}

func TestEncode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ segments, want, problem string }{
		"sparse":              {segments: `{"MSH":{"9":["ORU","R01"]}},{"OBX":{"1":1,"3":null,"5":5.10}}`, want: "MSH|^~\\&|||||||ORU^R01\rOBX|1||||5.10\r"},
		"declared set":        {segments: `{"MSH":{"3":"ü","18":"8859/1"}}`, want: "MSH|^~\\&|\xfc|||||||||||||||8859/1\r"},
		"quotes are not null": {segments: `{"MSH":{"3":"\"\"","4":{"escaped":"\"\""}}}`, want: `MSH|^~\&|\X22\"|""` + "\r"},
		"control characters":  {segments: `{"MSH":{"3":"\r\u000b\u001c"}}`, want: `MSH|^~\&|\X0D\\X0B\\X1C\` + "\r"},

		"missing character":  {segments: `{"MSH":{"3":"€","18":"8859/1"}}`, problem: "8859/1"},
		"no header":          {segments: `{"PID":{}}`, problem: "must be MSH"},
		"two headers":        {segments: `{"MSH":{}},{"MSH":{}}`, problem: "only the first"},
		"two names":          {segments: `{"MSH":{},"PID":{}}`, problem: "one segment name"},
		"named field":        {segments: `{"MSH":{"id":"1"}}`, problem: "not a field number"},
		"field 0":            {segments: `{"MSH":{"0":"1"}}`, problem: "field numbers are"},
		"boolean":            {segments: `{"MSH":{"3":true}}`, problem: "MSH-3 must be"},
		"too deep":           {segments: `{"MSH":{"3":[[["a"]]]}}`, problem: "nested deeper"},
		"nested repetitions": {segments: `{"MSH":{"3":[{"repeat":["a"]}]}}`, problem: "repetitions inside"},
		"escaped delimiter":  {segments: `{"MSH":{"3":{"escaped":"a|b"}}}`, problem: "contains a delimiter"},
	} {
		var m hl7.Message
		var got []byte
		err := json.Unmarshal([]byte(`{"segments":[`+tc.segments+`]}`), &m)
		if err == nil {
			got, err = m.Encode("")
		}
		if string(got) != tc.want || err != nil && (tc.problem == "" || !strings.Contains(err.Error(), tc.problem)) {
			t.Errorf("%s: got %q, %v; want %q, error %q", name, got, err, tc.want, tc.problem)
		}
	}
}

func TestAck(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 10, 15, 1, 0, time.UTC)
	got := must(must(must(hl7.ParseStandard(declaring("8859/1", "PID|1"))).Ack("AE", "no|bed", now)).Format())
	want := regexp.QuoteMeta(`MSH|^~\&|LAB|SOUTH|HIS|NORTH|20260301101501+0000||ACK^A01^ACK|ID|P|2.5||||||8859/1` + "\r" + `MSA|AE|M1|no\F\bed` + "\r")
	if !regexp.MustCompile("^" + strings.Replace(want, "ID", `\w{20}`, 1) + "$").MatchString(got) {
		t.Errorf("got %q, want %s", got, want)
	}
	old := must(must(hl7.ParseStandard(strings.Replace(header, "2.5", "2.3", 1))).Ack("AA", "", now))
	if got := old.Segments[0].Fields[9]; !reflect.DeepEqual(got, []any{"ACK", "A01"}) {
		t.Errorf("MSH-9 in version 2.3 is %v", got)
	}
	if _, err := old.Ack("OK", "", now); fault.Code(err) != "hl7.value" {
		t.Errorf("an unknown code: %v", err)
	}
}

// checkStaysText requires that a string survives at every depth and changes no other value.
func checkStaysText(t *testing.T, text, delimiters string) {
	t.Helper()
	want := hl7.Message{Segments: []hl7.Segment{
		{Name: "MSH", Fields: hl7.Fields{1: delimiters[:1], 2: delimiters[1:]}},
		{Name: "NTE", Fields: hl7.Fields{1: text, 3: hl7.Repeat{text, []any{text, []any{text, "z"}}}, 4: text}},
	}}
	data := must(want.Encode(""))
	got, err := hl7.DecodeStandard(data, "")
	if err != nil || !reflect.DeepEqual(got, want) || strings.ContainsAny(string(data), "\x0b\x1c\n") {
		t.Fatalf("%q was written as %q and read as %v, %v", text, data, got, err)
	}
}

func TestTextStaysText(t *testing.T) {
	t.Parallel()
	r := testkit.Rand(t)
	parts := strings.Split("|,^,~,\\,&,#,*,:,+,?,!,\r,\n,\x0b,\x1c,\x00,\t, ,\",F,E,H,X,0D,.br,MSH,ü,\ufeff", ",")
	for range 2000 {
		var text strings.Builder
		for range 1 + r.IntN(8) {
			text.WriteString(parts[r.IntN(len(parts))])
		}
		checkStaysText(t, text.String(), []string{`|^~\&`, `|^~\&#`, "*:+?!"}[r.IntN(3)])
	}
}

func FuzzText(f *testing.F) {
	f.Add("a|b\rPID|\\X0D\\")
	f.Add(`""`)
	f.Fuzz(func(t *testing.T, text string) {
		if text != "" {
			checkStaysText(t, strings.ToValidUTF8(text, "?"), `|^~\&`)
		}
	})
}

// Whatever parses can be formatted and acknowledged, and formatting is stable from then on.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(admission))
	f.Add([]byte(declaring("8859/1", "NTE|\xfc\\XFC\\~\\.sp2\\^\"\"")))
	f.Add([]byte("MSH*:+?!#*A\nNTE*?P?"))
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := hl7.DecodeStandard(data, "")
		if err != nil {
			return
		}
		text := must(m.Format())
		must(must(m.Ack("AA", "", time.Time{})).Format())
		var decoded hl7.Message
		if err := decoded.UnmarshalJSON(must(m.MarshalJSON())); err != nil || !reflect.DeepEqual(decoded, m) {
			t.Fatalf("JSON changed %v to %v, %v", m, decoded, err)
		}
		again, err := hl7.ParseStandard(text)
		if fault.Code(err) == "hl7.charset" { // MSH-18 was itself escaped, or hidden by a byte order mark
			return
		}
		if err != nil || len(again.Segments) != len(m.Segments) {
			t.Fatalf("%q was formatted as %q, which is read as %v, %v", data, text, again, err)
		}
	})
}
