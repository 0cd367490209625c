package safename

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/odb"
)

// Replace replaces each run of characters that a name cannot contain with a dash, or removes it at
// either end.
func Replace(name string) string {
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
	return odb.CleanName(strings.TrimRight(b.String(), "- "))
}

// From is like [Replace], but also shortens a long name. The result is empty if no valid character remains.
func From(name string) string {
	out := Replace(name)
	if utf8.RuneCountInString(out) > odb.MaxName {
		out = odb.CleanName(string([]rune(out)[:odb.MaxName-10])) + "-" + Digest(name)
	}
	if odb.CheckName(out) != nil {
		return ""
	}
	return out
}

// Digest returns a short hash of text, for use in a name.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:3])
}
