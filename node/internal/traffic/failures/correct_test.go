package failures

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

func TestInvalidCorrectionNamesLineAndColumn(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ mediaType, text, want string }{
		"missing comma":   {"application/json", "{\r\n  \"größe\": 1 \"b\": 2\r\n}", `line 2, column 14: invalid character '"'`},
		"first character": {"application/json", "x", "line 1, column 1: "},
		"line break":      {"application/json", "[\"a\nb\"]", "line 1, column 4: "},
		"incomplete":      {"application/json", "{\n\"a\":", "line 2, column 5: unexpected end"},
		"byte order mark": {"application/json", "\ufeff{}", "<nil>"},
		"no body":         {"application/json", "", "<nil>"},
		"other format":    {"text/csv", "a;b", "<nil>"},
	} {
		err := encodeEditedBody(&trace.Correction{Type: tc.mediaType, Edited: []byte(tc.text)}, &odb.ChannelSpec{Body: payload.Auto})
		if !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%s: got %v, want %s", name, err, tc.want)
		}
	}
}

func TestCorrectedHL7HasTheSendersLineEnds(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ transport, original, edited, want string }{
		"LF":             {"tcp", "MSH|\rPID|a\r", "MSH|\nPID|b\n", "MSH|\rPID|b\r"},
		"CRLF":           {"tcp", "MSH|\rPID|a\r", "MSH|\r\nPID|b\r\n", "MSH|\rPID|b\r"},
		"final LF":       {"tcp", "MSH|\rPID|a\r", "MSH|\rPID|b\r\n", "MSH|\rPID|b\r"},
		"sender's CRLF":  {"tcp", "MSH|\r\nPID|a\r\n", "MSH|\nPID|b\n", "MSH|\r\nPID|b\r\n"},
		"mixed":          {"tcp", "MSH|\rNTE|a\nb\r", "MSH|\rNTE|c\nd\r", "MSH|\rNTE|c\nd\r"},
		"mixed, then LF": {"tcp", "MSH|\rPID|a\r\n", "MSH|\nPID|b\n", "MSH|\rPID|b\r"},
		"file":           {"file", "MSH|\rPID|a\r", "MSH|\nPID|b\n", "MSH|\nPID|b\n"},
	} {
		c := &trace.Correction{Original: []byte(tc.original), Edited: []byte(tc.edited)}
		if err := encodeEditedBody(c, &odb.ChannelSpec{Transport: tc.transport, Body: payload.HL7}); err != nil || string(c.Edited) != tc.want {
			t.Errorf("%s: got %q, %v; want %q", name, c.Edited, err, tc.want)
		}
	}
}
