package cli_test

import (
	"encoding/binary"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/text/encoding/charmap"
)

// savedAs gives a text the bytes that editors and shells would write.
func savedAs(form, text string) (string, error) {
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	switch form {
	case "bom":
		return "\ufeff" + windows, nil
	case "utf16": // > in PowerShell 5
		out := []byte{0xFF, 0xFE}
		for _, unit := range utf16.Encode([]rune(windows)) {
			out = binary.LittleEndian.AppendUint16(out, unit)
		}
		return string(out), nil
	case "cr":
		return strings.ReplaceAll(text, "\n", "\r"), nil
	default:
		return charmap.Windows1252.NewEncoder().String(windows)
	}
}

// saveAs is the script command "saveas FORM FROM TO".
func saveAs(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: saveas bom|utf16|cr|cp1252 FROM TO")
	}
	text, err := savedAs(args[0], ts.ReadFile(args[1]))
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), []byte(text), 0o600))
}

// What is typed in a terminal of another encoding is refused before anything is sent.
func TestArgumentsAreUTF8(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{
		{"set", "security", "x", "realm=Caf\xe9"},
		{"invoke", "hello.say", "-d", "{\"city\":\"K\xf6ln\"}"},
		{"apply", "-f", "a.yaml", "--reason=f\xfcr"},
	} {
		code, stdout, stderr := run(t, append(args, "--url", "http://127.0.0.1:1", "--token", "x")...)
		if code != 2 || stdout != "" || !strings.Contains(stderr, "is not valid UTF-8") {
			t.Errorf("%q: exit code %d, %q, %q; want 2 and the reason", args, code, stdout, stderr)
		}
	}
}
