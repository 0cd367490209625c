package mail

import (
	"bytes"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// canonical returns the registered name for a character set label that mail programs use.
func canonical(label string) string {
	switch strings.ToLower(label) {
	case "cp932", "cp-932", "windows-932", "x-ms-cp932":
		return "windows-31j"
	case "cp949", "cp-949", "ms949", "uhc", "x-windows-949":
		return "euc-kr"
	case "cp950", "cp-950", "ms950", "windows-950", "x-windows-950":
		return "big5"
	case "hz":
		return "hz-gb-2312"
	case "utf7", "csutf7", "unicode-1-1-utf-7", "unicode-2-0-utf-7", "x-unicode-2-0-utf-7", "csunicode11utf7":
		return "utf-7"
	}
	return label
}

// fromUTF7 decodes RFC 2152, which Exchange uses for delivery reports. Invalid bytes and
// incomplete characters become U+FFFD.
func fromUTF7(data []byte) string {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
	var out strings.Builder
	for {
		direct, rest, shifted := bytes.Cut(data, []byte("+"))
		out.Write(bytes.ToValidUTF8(direct, []byte("\uFFFD")))
		if !shifted {
			return out.String()
		}
		data = bytes.TrimLeft(rest, alphabet)
		encoded := rest[:len(rest)-len(data)]
		data = bytes.TrimPrefix(data, []byte("-"))
		if len(encoded) == 0 {
			out.WriteByte('+')
		}
		var units []uint16
		bits, count := 0, 0
		for _, b := range encoded {
			bits, count = bits<<6|strings.IndexByte(alphabet, b), count+6
			if count >= 16 {
				count -= 16
				units, bits = append(units, uint16(bits>>count&0xFFFF)), bits&(1<<count-1)
			}
		}
		out.WriteString(string(utf16.Decode(units)))
		if count >= 6 || bits != 0 {
			out.WriteRune(utf8.RuneError)
		}
	}
}
