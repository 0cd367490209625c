package file

import (
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// maxName is the longest file name, in bytes, that common file systems accept.
const maxName = 255

// escapeMark precedes the two hex digits of an escaped byte. Only bytes from 0x80 are
// escaped, so decoding never produces a slash, a dot or NUL.
const escapeMark = "\uFFFD%"

var escapedByte = regexp.MustCompile(escapeMark + "[89A-F][0-9A-F]")

// EncodeName converts a name on disk to valid UTF-8, which survives JSON and scripts.
// [DecodeName] reverses it.
func EncodeName(raw string) string {
	raw = escapedByte.ReplaceAllStringFunc(raw, func(literal string) string {
		// The expression also matches an invalid byte, which the loop below escapes.
		if rest, ok := strings.CutPrefix(literal, "\uFFFD"); ok {
			return escapeMark + "EF" + escapeMark + "BF" + escapeMark + "BD" + rest
		}
		return literal
	})
	if utf8.ValidString(raw) {
		return raw
	}
	var b strings.Builder
	for raw != "" {
		r, size := utf8.DecodeRuneInString(raw)
		if r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&b, "%s%02X", escapeMark, raw[0])
		} else {
			b.WriteString(raw[:size])
		}
		raw = raw[size:]
	}
	return b.String()
}

// DecodeName returns the name on disk for a name or path from [EncodeName].
func DecodeName(name string) string {
	return escapedByte.ReplaceAllStringFunc(name, func(escape string) string {
		n, _ := strconv.ParseUint(escape[len(escape)-2:], 16, 8) // the expression matched two hex digits
		return string([]byte{byte(n)})
	})
}

// truncate shortens a name to at most size bytes on disk without splitting a character.
func truncate(name string, size int) string {
	raw := DecodeName(name)
	if len(raw) <= size {
		return name
	}
	end := 0
	for i := range raw {
		if i > size {
			break
		}
		end = i
	}
	return EncodeName(raw[:end])
}

// stamped inserts the time of day before the extension, to avoid a name that is in use.
func stamped(name string) string { return stampedAt(name, time.Now()) }

func stampedAt(name string, at time.Time) string {
	const maxExtension = 32
	ext := path.Ext(name)
	if len(ext) > maxExtension {
		ext = ""
	}
	suffix := at.Format("-150405.000000000") + ext
	return truncate(strings.TrimSuffix(name, ext), maxName-len(suffix)) + suffix
}

// reasonEnd ends the name of the file that records why another file failed.
const reasonEnd = ".error.json"

// reasonName returns the name of the error record of a failed file.
func reasonName(name string) string {
	if len(DecodeName(name))+len(reasonEnd) <= maxName {
		return name + reasonEnd
	}
	sum := sha256.Sum256([]byte(name))
	suffix := fmt.Sprintf("-%x%s", sum[:8], reasonEnd)
	return truncate(name, maxName-len(suffix)) + suffix
}

// ignored reports whether a name belongs to an unfinished transfer, a hidden file, or a
// file that Windows or Office creates next to the user's files.
func ignored(name string) bool {
	name = strings.ToLower(name)
	switch path.Ext(name) {
	case halfEnd, ".tmp", ".filepart", ".crdownload", ".partial":
		return true
	}
	switch name {
	case "thumbs.db", "ehthumbs.db", "desktop.ini":
		return true
	}
	return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "~$") ||
		strings.HasSuffix(name, "~") || strings.HasSuffix(name, ":zone.identifier")
}
