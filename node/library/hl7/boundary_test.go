package hl7_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/library/hl7"
)

func TestTwoMessagesNeverMerge(t *testing.T) {
	t.Parallel()
	for _, terminator := range []string{"\r", "\n", "\r\n"} {
		one := header + terminator + "PID|1||1001" + terminator + "OBX|1|NM|K||4.1"
		other := strings.ReplaceAll(one, "|", "*")
		for _, between := range []string{"", "\r", "\n", "\r\n", "\n\n", "\n ", " ", "|", "\ufeff", "\n\ufeff", "\x1c\x0b", "\x00", "\u0085", "\n---\n"} {
			for _, text := range []string{one + between + one, other + between + other, other + between + one, header + between + one, one + "\n" + other} {
				if m, err := hl7.ParseStandard(text); err == nil {
					t.Errorf("%q became one message: %v", text, m)
				}
			}
		}
		if _, err := hl7.DecodeStandard([]byte(one+"\n"+one+"\n"), ""); err == nil || !strings.Contains(err.Error(), "segment 4 starts a second message") {
			t.Errorf("%q: got %v, want the position of the second message", terminator, err)
		}
	}
}

func TestMixedTerminators(t *testing.T) {
	t.Parallel()
	const want = header + "\rPID|1||49\rOBX|1|NM|K||4.1\rZX1|a\r"
	terminators := []string{"\r", "\n", "\r\n", "\n\n", "\n \n\t"}
	for _, a := range terminators {
		for _, b := range terminators {
			for _, c := range terminators {
				text := header + a + "PID|1||49" + b + "OBX|1|NM|K||4.1" + c + "ZX1|a" + b
				if got := must(must(hl7.ParseStandard(text)).Format()); got != want {
					t.Errorf("%q: got %q, want %q", text, got, want)
				}
			}
		}
	}
}

func TestLineFeedsInFreeText(t *testing.T) {
	t.Parallel()
	for _, want := range []string{"a\n\nb", "result:\nNEG", "method:\nPCR", "low:\nB12", "count:\n100", "a\nOBX follows", "a\nMSH is high", "alpha-MSH", "a\n"} {
		for _, rest := range []string{"||||||F\rNTE|1", "\rNTE|1"} {
			m := must(hl7.ParseStandard(header + "\rOBX|1|TX|||" + want + rest))
			if got := must(m.Get("OBX-5")); got != want || len(m.Segments) != 3 {
				t.Errorf("got %q in %d segments, want %q in 3", got, len(m.Segments), want)
			}
		}
	}
}

func TestValuesThatEndWithMSH(t *testing.T) {
	t.Parallel()
	for _, segment := range []string{
		`OBX|1|NM|D000521^alpha-MSH^MSH||2.5|pg/mL|2.1-9|N|||F|||20260301`,
		`OBX|1|CE|DX||D003920^Diabetes^MSH|mg|||||F||LAB|20260301|P|X`,
		`OBR|1|||MSH|R|20260301|||||20260301|LAB^A01|||`,
		`ZLB|MSH|ACTH|||||20260301|TSH|1|N|2.5`,
		`ZLB|MSH|ACTH|||||||TSH|1|N|2.5`,
		`ZLB|MSH|ACTH|||||||TSH|1|P|2.51`,
		`PV1|1|I|MSH||||||||ICU^B12|7|A`,
	} {
		if _, err := hl7.ParseStandard(header + "\r" + segment); err != nil {
			t.Errorf("%s: %v", segment, err)
		}
	}
}

func TestSecondHeaderWithOtherDelimiters(t *testing.T) {
	t.Parallel()
	for _, second := range []string{
		`MSH|abcd|L||H||||ADT^A01|2|P|2.5`, `MSH|abcd|L||H||||ADTaA01|2|P|2.5`, `MSH|abcd|L||H||20260301||ADT^A01|2`,
		`MSH||L||H||||ADT^A01^ADT_A01|2||2.5.1`, `MSH||L||H||today||ACK|2|T|2.3|||AL`, `MSH||L||H||||ORU^R01|2|P`,
		`MSH||L||H||20260301||ADT^A01|2`, `MSH|^˜\&|L||H||20260301||ADT^A01|2`, `MSH|^~\|L||H||2026||ORU^R01|2`, `MSH|^~|L||H||2026||ORU^R01|2`, `MSH#$~\&#L##H##2026##ORU$R01#2`,
	} {
		if _, err := hl7.ParseStandard(header + "\rOBX|1|NM|K||4.1" + second + "\rPID|1||2002"); err == nil || !strings.Contains(err.Error(), "second message") {
			t.Errorf("%s: got %v, want an error about a second message", second, err)
		}
	}
}
