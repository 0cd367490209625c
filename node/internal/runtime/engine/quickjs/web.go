package quickjs

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/transform"
)

// withWeb prepends the web APIs (src/web in the SDK) to a bundle that mentions one of
// them, so that other packages do not pay for them. They fill the bundle's empty first
// line, which leaves its source map valid.
func withWeb(code string) (string, error) {
	globals := []string{"URL", "URLSearchParams", "TextEncoder", "TextDecoder", "atob", "btoa", "structuredClone"}
	if !slices.ContainsFunc(globals, func(name string) bool { return hasWord(code, name) }) {
		return code, nil
	}
	script, err := bundleLine("src/web/install.ts", "")
	return script + code, err
}

// hasWord reports whether word occurs in text other than as part of a longer name.
func hasWord(text, word string) bool {
	letter := func(i int) bool { return i >= 0 && i < len(text) && text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z' }
	for from := 0; ; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return false
		}
		if from += i + len(word); !letter(from-len(word)-1) && !letter(from) {
			return true
		}
	}
}

// web runs an operation of the web APIs. It returns "+" and the result, or "-" and an
// error message.
func web(op, a, b, c string) string {
	var (
		result string
		err    error
	)
	switch op {
	case "url":
		result, err = webURL(a, b, c)
	case "atob":
		result, err = atob(a)
	case "btoa":
		result, err = btoa(a)
	case "encode":
		result = base64.StdEncoding.EncodeToString([]byte(a))
	case "encoding":
		_, result, err = encodingOf(a)
	case "decode":
		result, err = decodeText(a, b, strings.Contains(c, "stream"), strings.Contains(c, "fatal"))
	default:
		err = fmt.Errorf("unknown operation %.50q", op)
	}
	if err != nil {
		return "-" + err.Error()
	}
	return "+" + result
}

// atob implements https://infra.spec.whatwg.org/#forgiving-base64-decode.
func atob(text string) (string, error) {
	text = strings.NewReplacer(" ", "", "\t", "", "\n", "", "\f", "", "\r", "").Replace(text)
	if len(text)%4 == 0 {
		text = strings.TrimSuffix(strings.TrimSuffix(text, "="), "=")
	}
	raw, err := base64.RawStdEncoding.DecodeString(text)
	if err != nil {
		return "", errors.New("atob: the string is not valid base64")
	}
	out := make([]byte, 0, len(raw))
	for _, b := range raw {
		out = utf8.AppendRune(out, rune(b))
	}
	return string(out), nil
}

func btoa(text string) (string, error) {
	raw := make([]byte, 0, len(text))
	for _, r := range text {
		if r > 0xff {
			return "", errors.New("btoa: the string contains characters outside Latin-1; use base64.encode from @signalbox/sdk for text")
		}
		raw = append(raw, byte(r))
	}
	return base64.StdEncoding.EncodeToString(raw), nil
}

// encodingOf returns the encoding for a label, and its canonical name.
func encodingOf(label string) (encoding.Encoding, string, error) {
	if enc, err := htmlindex.Get(label); err == nil && enc != encoding.Replacement {
		name, err := htmlindex.Name(enc)
		return enc, name, err
	}
	return nil, "", fmt.Errorf("TextDecoder: unknown encoding %.50q; use a label such as utf-8, utf-16le or windows-1252", label)
}

// decodeText decodes bytes that are given as base64. It returns the number of bytes consumed,
// a colon and the text. With stream, an incomplete character at the end is not consumed.
func decodeText(data, label string, stream, fatal bool) (string, error) {
	enc, name, err := encodingOf(label)
	if err != nil {
		return "", err
	}
	raw, err := base64.StdEncoding.DecodeString(data)
	if err != nil {
		return "", err
	}
	if stream && name == "iso-2022-jp" { // its shift state would be lost between chunks
		return "0:", nil
	}
	out := make([]byte, 3*len(raw)+utf8.UTFMax) // a byte decodes to at most three
	written, read, err := enc.NewDecoder().Transform(out, raw, !stream)
	if err != nil && !errors.Is(err, transform.ErrShortSrc) {
		return "", fmt.Errorf("TextDecoder: %w", err)
	}
	text := string(out[:written])
	if _, singleByte := enc.(*charmap.Charmap); singleByte {
		text = withControls(text, raw)
	}
	if fatal && strings.ContainsRune(text, utf8.RuneError) {
		// The input may contain U+FFFD itself; only then does it survive a round trip.
		if back, err := enc.NewEncoder().String(text); err != nil || back != string(raw[:read]) {
			return "", fmt.Errorf("TextDecoder: the data is not valid %s", name)
		}
	}
	return strconv.Itoa(read) + ":" + text, nil
}

// withControls maps the unassigned bytes 0x80 to 0x9F of a single-byte encoding to C1
// controls, as the Encoding Standard requires.
func withControls(text string, raw []byte) string {
	i := -1
	return strings.Map(func(r rune) rune {
		if i++; r == utf8.RuneError && raw[i] < 0xa0 {
			return rune(raw[i])
		}
		return r
	}, text)
}
