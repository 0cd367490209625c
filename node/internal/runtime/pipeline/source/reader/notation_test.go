package reader

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/notation"
)

func TestTheNotationCheckFindsEvidenceAmongIntegers(t *testing.T) {
	for _, c := range []struct{ format, path, record string }{
		{"xml", "qty", "<o><qty>VALUE</qty></o>"},
		{"xml", "l.qty", `<o><l><qty>1</qty></l><l><p:qty unit="a">VALUE</p:qty></l></o>`},
		{"xml", "qty.#text", "<o><qty>1<b/>VALUE</qty></o>"},
		{"xml", "qty", "<o><qty><![CDATA[VALUE]]></qty></o>"},
		{"xml", "qty", "<o><!-- </o> --><qty>VALUE</qty></o>"},
		{"xml", "qty", "<o><o></o><qty>VALUE</qty></o>"},
		{"xml", "qty", "<o><o a='1'></o><qty>VALUE</qty></o>"},
		{"xml", "qty", "<o/><o><qty>VALUE</qty></o>"},
		{"xml", "@qty", "<o qty='VALUE'><a/></o>"},
		{"xml", "qty", "<o><a><![CDATA[</qty></o><o>]]></a><qty>VALUE</qty></o>"},
		{"xml", "qty", "<o><a><![CDATA[<qty>1</qty>]]></a><qty><![CDATA[]]>VALUE</qty></o>"},
		{"xml", "value", "<o>VALUE</o>"},
		{"jsonl", "qty", `{"qty": "VALUE"}`},
		{"jsonl", "qty", `{"a": "qty", "old_qty": 1, "qty" : [1, "VALUE"]}`},
		{"jsonl", "qty", `{"\u0071ty": "VALUE"}`},
		{"jsonl", "qty", `{"a": "\u00e4", "qt\u0079": "VALUE"}`},
		{"jsonl", "stück", `{"st\u00fcck": "VALUE"}`},
		{"jsonl", "a/b", `{"a\/b": "VALUE"}`},
		{"jsonl", "qty", `{"qty": {"#text": "VALUE"}}`},
		{"jsonl", "value", `"VALUE"`},
	} {
		for _, comma := range []string{",", map[string]string{"xml": "&#44;", "jsonl": `\u002c`}[c.format]} {
			if comma != "," && strings.Contains(c.record, "CDATA") {
				continue
			}
			with := func(v string) string { return strings.ReplaceAll(c.record, "VALUE", v) + "\n" }
			s := sample{settings: Settings{Format: c.format}, content: strings.Repeat(with("7"), 50) + with("1"+comma+"5") + with("2"+comma+"5")}
			if c.format == "xml" {
				s.settings.Records, s.content = []string{"r", "o"}, `<r xmlns:p="urn:p">`+s.content+"</r>"
			}
			if c.format == "jsonl" && comma == "," {
				s.settings.Format, s.content = "json", "["+strings.ReplaceAll(s.content, "\n", ",\n")+"{}]"
			}
			verdict, err := s.open(t).CheckNotation(t.Context(), []notation.Column{{Path: strings.Split(c.path, "."), Read: "point"}})
			if err != nil || len(verdict.Conflicts) != 1 || verdict.Conflicts[0].Examples[1].Line != 52 {
				t.Errorf("%s with %s: got %+v, %v; want a conflict in line 52", c.record, comma, verdict, err)
			}
		}
	}
}
