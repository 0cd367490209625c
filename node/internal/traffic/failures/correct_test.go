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
