package importer

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/odb"
)

// CleanName makes a name of ours of one of theirs: what may not stand in it
// becomes a dash. It is empty when nothing is left.
func CleanName(name string) string {
	var b strings.Builder
	for _, r := range odb.CleanName(name) {
		plain := unicode.IsLetter(r) || unicode.IsDigit(r)
		switch {
		case plain, b.Len() > 0 && (unicode.IsMark(r) || strings.ContainsRune(" ._-:()@+", r)):
			b.WriteRune(r)
		case b.Len() > 0 && !strings.HasSuffix(b.String(), "-"):
			b.WriteByte('-')
		}
	}
	out := odb.CleanName(strings.TrimRight(b.String(), "- "))
	if utf8.RuneCountInString(out) > odb.MaxName {
		out = odb.CleanName(string([]rune(out)[:odb.MaxName-10])) + "-" + Digest(name)
	}
	if odb.CheckName(out) != nil {
		return ""
	}
	return out
}

// Digest is a short text that stands for a longer one.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:3])
}

// Quote makes one word of the command line of a text that names something.
func Quote(word string) string {
	if !strings.ContainsAny(word, " ()") {
		return word
	}
	return "'" + word + "'"
}
