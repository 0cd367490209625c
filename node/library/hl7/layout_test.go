package hl7_test

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/hl7"
)

const unusual = `a\X0D0A\b^\X0a\&\X09\\X41\~\\srv\reports\1.pdf|""|\X2222\|\H\x` + "\ny\x01" + `\N\|x\F\` + "\nz|^^|||"

// received returns a frame's message as a service gets it.
func received(data, fallback string) (m hl7.Message) {
	must(0, m.UnmarshalJSON(must(must(hl7.DecodeFrame([]byte(data), fallback)).MarshalJSON())))
	return m
}

func TestOnlyTheChangedFieldChanges(t *testing.T) {
	t.Parallel()
	for data, fallback := range map[string]string{
		header + "|||\rNTE|" + unusual + `\XC3\\XA4\`:                   "",
		"\n" + header + "\r\nNTE|\r\n\r\n NTE||\nZZZ\n":                 "",
		`MSH|^~\&#|HIS` + "\r" + `NTE|abc#|\P\` + "\r":                  "",
		"MSH*:+?!*HIS*\nNTE*?X41??*\n":                                  "",
		"\ufeff" + declaring("8859/1", "NTE|ü"):                         "",
		declaring("", `NTE|a\XE4\`+"\nb|"+unusual):                      "",
		declaring("ASCII", `NTE|\XE4\\F\|`):                             "",
		declaring("BIG-5", `NTE|\XE4\^\X41\`):                           "",
		declaring("ASCII", "NTE|Müller"):                                "",
		declaring("ASCII", `NTE|\XFC\`):                                 "latin1",
		declaring("", "NTE|\x80\\X80\\"):                                "windows-1252",
		declaring("BIG-5", "NTE|\xa4\x51\xa2\xcc\x88\x62\xa5\x7c\xa4Q"): "",
		declaring("BIG-5", `NTE|\XA2CC\|\XA451\`):                       "",
		declaring("GB 18030-2000", "NTE|\x80\xa2\xe3\x81\x30\x81\x30"):  "",
		declaring("Shift_JIS", "NTE|\x87\x90\x81\xe0\x83\x5c"):          "",
	} {
		m := received(data, fallback)
		for _, want := range []string{data, strings.Replace(data, "HIS", "RELAY", 1)} {
			if sent, stored := must(m.Encode(fallback)), must(m.Bytes()); string(sent) != want || string(stored) != want {
				t.Errorf("got %q and %q, want %q", sent, stored, want)
			}
			must(0, m.Set("MSH-3", "RELAY"))
		}
	}
}

func TestLayoutIsOptional(t *testing.T) {
	t.Parallel()
	const text = header + "\rNTE|\\X41\\\nb||\r"
	for _, m := range []hl7.Message{must(hl7.ParseStandard(text)), must(hl7.DecodeStandard([]byte(text), "latin1"))} {
		if got := string(must(m.MarshalJSON())); strings.Contains(got, "layout") || must(m.Format()) != header+"\rNTE|A\\.br\\b\r" {
			t.Errorf("got %s and %q, want the standard form", got, must(m.Format()))
		}
	}
}

func TestParsedTextIsForwardedUnchanged(t *testing.T) {
	t.Parallel()
	const text = header + "\rNTE|a\\X0D0A\\b||\r"
	for _, m := range []hl7.Message{must(hl7.Parse(text)), must(hl7.Decode([]byte(text), ""))} {
		if sent := string(must(m.Encode(""))); sent != text {
			t.Errorf("got %q, want %q", sent, text)
		}
	}
}

// Many senders pad their segments, so such a layout must not multiply the cost of a relay.
func TestPaddingIsCheap(t *testing.T) {
	text := header + "\r\n" + strings.Repeat("OBX|1|NM|K^Potassium^L||4|mmol/L|3-5|N|||F|||\r\n", 20)
	cost := func(m hl7.Message) float64 { return testing.AllocsPerRun(10, func() { must(m.Bytes()) }) }
	padded, standard := must(hl7.Parse(text)), must(hl7.ParseStandard(text))
	if got := string(must(padded.Bytes())); got != text {
		t.Errorf("got %q, want %q", got, text)
	}
	if got, limit := cost(padded), 2*cost(standard); got > limit {
		t.Errorf("got %.0f allocations, want at most %.0f", got, limit)
	}
}

func TestLayoutIsNotIgnored(t *testing.T) {
	t.Parallel()
	if new(hl7.Message).UnmarshalJSON([]byte(`{"segments":[{"MSH":{}}],"layout":"er7_Ww"}`)) == nil {
		t.Error("a damaged layout is accepted")
	}
	const data = header + "\rNTE|\xfc\r"
	if got := string(must(received(data, "latin1").Encode(""))); got != data {
		t.Errorf("got %q, want %q", got, data)
	}
}

func TestSet(t *testing.T) {
	t.Parallel()
	original := received(header+"\rPID|"+`\X41\^b&\X43\~d|e||`, "")
	for path, want := range map[string]string{
		"PID-1": `\S\|e||`, "PID-1[1]": `\S\~d|e||`, "PID-1.2.1": `\X41\^\S\&\X43\~d|e||`, "PID-1[3].2": `\X41\^b&\X43\~d~^\S\|e||`,
		"PID-2.1.2": `\X41\^b&\X43\~d|e&\S\||`, "PID-3": `\X41\^b&\X43\~d|e|\S\|`, "PID-6": `\X41\^b&\X43\~d|e||||\S\`,
		"PID[2]-1": "", "MSH-2": "", "PID-1.99999": "", "PID": "",
	} {
		m := original
		err := m.Set(path, "^")
		if got := string(must(m.Bytes())); (err != nil) != (want == "") || err == nil && got != header+"\rPID|"+want {
			t.Errorf("%s: got %q, %v; want %q", path, got, err, want)
		}
	}
}

func TestLayoutFollowsItsSegments(t *testing.T) {
	t.Parallel()
	m := received(header+"\nOBX|1|\nOBX|2|\\X41\\\nOBX|3|||", "")
	m.Segments = []hl7.Segment{m.Segments[0], m.Segments[3], {Name: "NTE"}, m.Segments[2]}
	if got, want := string(must(m.Bytes())), header+"\nOBX|3|||\nNTE\nOBX|2|\\X41\\\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestConversions(t *testing.T) {
	t.Parallel()
	const file = "\ufeff" + header + "|\r\nNTE|ü|"
	for _, data := range [][]byte{[]byte(file), must(charset.Encode("utf-16le", []byte(file)))} {
		m := must(hl7.Decode(data, ""))
		if got := string(must(m.Encode("latin1"))); got != header+"|\rNTE|\xfc|\r" || !slices.Equal(must(m.Bytes()), data) {
			t.Errorf("a text file is sent as %q and stored as %q", got, must(m.Bytes()))
		}
	}
	m := received(declaring("8859/1", "NTE|\xfc|\\XFC\\|\\X41\\"), "")
	must(0, m.Set("MSH-18", "UNICODE UTF-8"))
	if got, want := string(must(m.Encode(""))), declaring("UNICODE UTF-8", `NTE|ü|ü|\X41\`); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLayoutHasNoContent(t *testing.T) {
	t.Parallel()
	_, packed, _ := strings.Cut(string(must(received(header+"\rPID|Smith\\X4A6F686E\\", "").MarshalJSON())), "er7_")
	if l := string(must(base64.RawURLEncoding.DecodeString(strings.TrimSuffix(packed, `"}`)))); l == "" || strings.Contains(l, "Smith") || strings.Contains(l, "4A6F") {
		t.Errorf("the layout is %q", l)
	}
	for _, l := range []string{`{"s":[{"n":"MSH","e":"\rPID|1\r"}]}`, `{"p":"PID|1\r"}`, `{"v":{"A":["Qg=="]}}`} {
		var m hl7.Message
		must(0, m.UnmarshalJSON([]byte(`{"segments":[{"MSH":{"3":"A"}}],"layout":"`+"er7_"+base64.RawURLEncoding.EncodeToString([]byte(l))+`"}`)))
		if got := string(must(m.Bytes())); got != "MSH|^~\\&|A\r" {
			t.Errorf("%s changes the content: %q", l, got)
		}
	}
}

func FuzzForward(f *testing.F) {
	f.Add("|\rNTE|" + unusual)
	f.Add("\nOBX|\xa2\xcc\\XFC\\\r\n")
	f.Fuzz(func(t *testing.T, rest string) {
		for _, declared := range []string{"", "ASCII", "8859/1", "BIG-5"} {
			data := header + "||||||" + declared + "|" + rest
			if _, err := hl7.Decode([]byte(data), ""); err != nil {
				continue
			}
			if got, err := received(data, "").Encode(""); string(got) != data {
				t.Fatalf("got %q, %v; want %q", got, err, data)
			}
		}
	})
}
