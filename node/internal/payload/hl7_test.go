package payload

import (
	"strings"
	"testing"
)

func TestHL7Body(t *testing.T) {
	t.Parallel()
	const one = "MSH|^~\\&\rPID|1|\r"
	for name, tc := range map[string]struct{ body, want string }{
		"layout":       {body: one, want: `{"1":"1"}}],"layout":`},
		"end mark":     {body: "MSH|^~\\&\rPID|1\x1a", want: `{"1":"1"}}]`},
		"batch of one": {body: "BHS|^~\\&\r" + one + "BTS|1", want: `{"1":"1"}}]`},
		"wrong count":  {body: "BHS|^~\\&\r" + one + "BTS|2", want: "BTS-1"},
		"two messages": {body: one + one, want: "file.batch"},
		"two frames":   {body: strings.Repeat("\x0b"+one+"\x1c\r", 2), want: "file.batch"},
	} {
		var r Rules
		got, err := r.Input([]byte(tc.body), Media{Kind: HL7}, nil, nil)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
