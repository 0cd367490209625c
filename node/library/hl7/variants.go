package hl7

import (
	"bytes"
	"maps"
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
)

// variants has the code of each occurrence of the characters that an encoder would write
// differently; the last code repeats. Big5, GB 18030 and Shift JIS have two codes for some.
type variants map[string][][]byte

// variantsOf compares the bytes of a message with the encoding of their text.
func variantsOf(data, text []byte, label string) variants {
	if encoded, err := charset.Encode(label, text); err == nil && bytes.Equal(encoded, data) {
		return nil
	}
	found, characters := variants{}, map[string]string{}
	for size := 1; size <= min(len(data), utf8.UTFMax); size++ {
		code := data[:size]
		character, known := characters[string(code)]
		if !known {
			decoded, _ := charset.UTF8(label, code) // empty if the code is longer
			character, characters[string(code)] = string(decoded), string(decoded)
		}
		if character != "" {
			found[character] = append(found[character], code)
			data, size = data[size:], 0
		}
	}
	maps.DeleteFunc(found, func(character string, codes [][]byte) bool {
		usual, _ := charset.Encode(label, []byte(character)) // empty if it can only be decoded
		return !slices.ContainsFunc(codes, func(code []byte) bool { return !bytes.Equal(code, usual) })
	})
	if len(data) > 0 || len(found) == 0 {
		return nil
	}
	return found
}

// encode encodes a text with the variants, provided that the result decodes to the same text.
func (v variants) encode(text, label string) ([]byte, error) {
	if len(v) == 0 {
		return charset.Encode(label, []byte(text))
	}
	var out []byte
	codes := maps.Clone(v)
	for rest := text; rest != ""; {
		_, size := utf8.DecodeRuneInString(rest)
		if _, accent := utf8.DecodeRuneInString(rest[size:]); v[rest[:size+accent]] != nil { // one code in Big5
			size += accent
		}
		character := rest[:size]
		if len(codes[character]) == 0 {
			usual, _ := charset.Encode(label, []byte(character)) // verified below
			codes[character] = [][]byte{usual}
		}
		if out, rest = append(out, codes[character][0]...), rest[size:]; len(out) > MaxText {
			break
		}
		if len(codes[character]) > 1 {
			codes[character] = codes[character][1:]
		}
	}
	if decoded, err := charset.UTF8(label, out); err == nil && string(decoded) == text {
		return out, nil
	}
	return charset.Encode(label, []byte(text))
}
