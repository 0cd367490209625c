package charset

import (
	"strings"
	"testing"

	"signalbox.internal/node/library/fault"
)

func TestTyped(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ kind, in, want, code string }{
		"no type":               {"", "ü", "ü", ""},
		"no charset":            {"text/plain", "ü", "ü", ""},
		"utf-8":                 {`text/plain; charset="UTF-8"`, "ü😀", "ü😀", ""},
		"latin 1":               {"text/plain; charset=iso-8859-1", "Müller", "M\xfcller", ""},
		"quoted":                {`text/csv; header=present; charset="ISO-8859-1"`, "Müller", "M\xfcller", ""},
		"windows":               {"text/plain;charset=windows-1252", "5 €", "5 \x80", ""},
		"letter that is not in": {"text/plain; charset=iso-8859-1", "5 €", `'€' (U+20AC) at byte 2`, "charset.letter"},
		"ascii":                 {"text/plain; charset=us-ascii", "ü", "'ü' (U+00FC) at byte 0", "charset.letter"},
		"utf-16":                {"text/plain; charset=utf-16", "ü😀", "\xfe\xff\x00\xfc\xd8=\xde\x00", ""},
		"utf-16le":              {"text/plain; charset=utf-16le", "ü", "\xfc\x00", ""},
		"of the web's list":     {"text/plain; charset=shift_jis", "日本", "\x93\xfa\x96\x7b", ""},
		"not in the web's list": {"text/plain; charset=shift_jis", "a ü", "'ü' (U+00FC) at byte 2", "charset.letter"},
		"unknown":               {"text/plain; charset=klingon", "a", `unknown character set "klingon"`, "charset.unknown"},
		"json":                  {"application/json", `{"a":"ü"}`, `{"a":"ü"}`, ""},
		"json in latin 1":       {"application/json; charset=iso-8859-1", `{"a":"ü😀"}`, `{"a":"\u00fc\ud83d\ude00"}`, ""},
		"xml that declares":     {"application/xml", `<?xml version="1.0" encoding="ISO-8859-1"?><a>ü</a>`, `<?xml version="1.0" encoding="ISO-8859-1"?><a>` + "\xfc</a>", ""},
		"xml, the type wins":    {"text/xml; charset=iso-8859-1", `<?xml version="1.0" encoding="UTF-8"?><a>ü</a>`, `<?xml version="1.0" encoding="iso-8859-1"?><a>` + "\xfc</a>", ""},
		"xml without a word":    {"application/soap+xml; charset=utf-8", `<a>ü</a>`, `<a>ü</a>`, ""},
	} {
		got, err := Typed(tc.kind, []byte(tc.in))
		if code := fault.Code(err); code != tc.code || err == nil && string(got) != tc.want || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %q, %v; want %q %s", name, got, err, tc.want, tc.code)
		}
	}
}
