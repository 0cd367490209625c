package charset_test

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/charset"
)

// inParts reads data in consecutive ranges whose lengths come from next.
func inParts(label string, data []byte, next func() int64) (string, error) {
	source := io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
	var all []byte
	for offset := int64(0); offset < source.Size(); {
		length := next()
		text, err := charset.Range(label, source, offset, length)
		if err != nil {
			return "", err
		}
		all, offset = append(all, text...), offset+length
	}
	return string(all), nil
}

func TestRangesJoin(t *testing.T) {
	t.Parallel()
	const unicode = "a1\n~ü€😀\ufeff\ufffe"
	for label, tc := range map[string]struct{ alphabet, mark, writtenAs string }{
		"utf-8": {alphabet: unicode}, "unicode-1-1-utf-8": {alphabet: "aü😀"}, "utf-16be": {alphabet: unicode}, "utf-16le": {alphabet: unicode},
		"utf-16": {unicode, "\xff\xfe", "utf-16le"}, "": {unicode, "\xef\xbb\xbf", ""}, "latin1": {unicode, "\xfe\xff", "utf-16be"},
		"ucs-2": {"aü😀", "", "utf-16le"}, "windows-1252": {alphabet: "aü€\n"}, "us-ascii": {alphabet: "a\n"},
		"shift_jis": {alphabet: "a1\n表ソｱ日"}, "euc-jp": {alphabet: "a\nｱ日丂"}, "iso-2022-jp": {alphabet: "a\n日本ｱ"}, "euc-kr": {alphabet: "a한똠"},
		"gbk": {alphabet: "a1中丂"}, "gb18030": {alphabet: "a1中丂😀ß"}, "hz-gb-2312": {alphabet: "a\n~中文"}, "big5": {alphabet: "a功許中"},
	} {
		t.Run(label, func(t *testing.T) {
			t.Parallel()
			random, letters := testkit.Rand(t), []rune(tc.alphabet)
			text := "a"
			for range 300 {
				text += string(letters[random.IntN(len(letters))])
			}
			text += strings.Repeat(string(letters[len(letters)-1]), 2100) // no position to resynchronize at
			writtenAs := label
			if tc.writtenAs != "" {
				writtenAs = tc.writtenAs
			}
			data, err := charset.Encode(writtenAs, []byte(text))
			if err != nil {
				t.Fatal(err)
			}
			for _, longest := range []int64{4, 1000, 1 << 20} {
				parts := int64(0)
				got, err := inParts(label, append([]byte(tc.mark), data...), func() int64 {
					parts++
					return 1 + random.Int64N(longest+parts/400*200)
				})
				if err != nil || got != text {
					t.Fatalf("parts of about %d bytes join to %.60q, %v; want %.60q", longest, got, err, text)
				}
			}
		})
	}
}

func TestRangeReportsOffsetInSource(t *testing.T) {
	t.Parallel()
	for label, data := range map[string]string{"utf-8": "abcdef\xffg", "shift_jis": "abcdef\x93", "us-ascii": "abcdefü"} {
		if _, err := inParts(label, []byte(data), func() int64 { return 4 }); err == nil || !strings.Contains(err.Error(), "byte 6 ") {
			t.Errorf("%s: got %v, want an error at byte 6", label, err)
		}
	}
}

// FuzzRange checks that reading in parts accepts the same data as reading at once, with the same text.
func FuzzRange(f *testing.F) {
	labels := []string{"utf-8", "utf-16le", "shift_jis", "gb18030", "iso-2022-jp", "euc-jp", "big5", "hz-gb-2312"}
	for i, seed := range []string{"aüb\n", "\xff\xfe=\xd8\x00\xde", "\x95\x5c\x83\x5c", "\x94\x39\xfc\x36", "\x1b$BF|\x1b(Ba", "\x8f\xb0\xa1", "\xa5\x5c", "~{VP~}"} {
		f.Add(uint8(i), uint8(i), []byte(seed))
	}
	f.Add(uint8(4), uint8(4), []byte("000\x1b\x1b$B"))
	f.Fuzz(func(t *testing.T, which, length uint8, data []byte) {
		label := labels[int(which)%len(labels)]
		want, wantErr := charset.UTF8(label, data)
		got, err := inParts(label, data, func() int64 { return 1 + int64(length%9) })
		if (err != nil) != (wantErr != nil) || err == nil && got != string(want) {
			t.Errorf("%s %q: parts give %q, %v; the whole gives %q, %v", label, data, got, err, want, wantErr)
		}
	})
}
