package messagelog

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// failureGroupID is a hash that identifies a group of failures with the same service, error code, code
// location and error pattern. The API calls it the cause. Nodes compare these IDs, so the derivation
// must not change.
type failureGroupID [6]byte

func (c failureGroupID) String() string { return hex.EncodeToString(c[:]) }

// maxErrorPatternBytes is how much of a normalized error message determines its failure group.
const maxErrorPatternBytes = 300

// hashFailure returns the ID of the group that a failure with these properties belongs to. channel is ignored
// unless service is empty.
func hashFailure(service, channel, errorCode, codeLocation, errorMessage string) failureGroupID {
	if service != "" {
		channel = ""
	}
	sum := sha256.Sum256([]byte(strings.Join([]string{service, channel, errorCode, codeLocation, errorPattern(errorMessage)}, "\x00")))
	return failureGroupID(sum[:len(failureGroupID{})])
}

// groupID returns the ID of the record's failure group.
func (r *record) groupID() failureGroupID {
	s := &r.summary
	return hashFailure(s.Service, s.Channel, s.Code, s.Location, s.Error)
}

// groupIDOfMessage returns the ID of a message's failure group.
func groupIDOfMessage(m messageapi.Message) failureGroupID {
	return hashFailure(m.Service, m.Channel, m.Code, m.Place, m.Error)
}

// CheckGroupID validates the cause filter of a query, which must be empty or the ID of a failure group.
func CheckGroupID(text string) error {
	if text != "" && (len(text) != 2*len(failureGroupID{}) || strings.Trim(text, "0123456789abcdef") != "") {
		return odb.Errorf(odb.Invalid, "list messages", "", "cause is %.50q; expected the ID of a failure group, as listed by signalbox messages --groups", text)
	}
	return nil
}

// errorPattern replaces the variable parts of an error with "*": quoted values, e-mail addresses and
// words with a digit, which covers numbers, IDs, times and network addresses.
func errorPattern(text string) string {
	var out strings.Builder
	unclosed := "" // quotes that have no closing one, so that the rest is searched only once
	for text != "" && out.Len() < maxErrorPatternBytes {
		first, n := utf8.DecodeRuneInString(text)
		switch {
		case isWordPart(first):
			n = wordLength(text)
			if strings.ContainsAny(text[:n], "0123456789@") {
				out.WriteByte('*')
			} else {
				out.WriteString(text[:n])
			}
		case strings.ContainsRune("\"'`", first) && !strings.ContainsRune(unclosed, first):
			out.WriteRune(first)
			if end := closingQuote(text); end > 0 {
				n = end + 1
				out.WriteByte('*')
				out.WriteRune(first)
			} else {
				unclosed += string(first)
			}
		default:
			out.WriteRune(first)
		}
		text = text[n:]
	}
	return out.String()
}

func isWordPart(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' }

// wordLength returns the length of the word that starts text. Punctuation between its parts, as
// in 10.0.0.7:80, a UUID or "can't", belongs to it.
func wordLength(text string) (n int) {
	for i, r := range text {
		switch {
		case isWordPart(r):
			n = i + utf8.RuneLen(r)
		case i > n || !strings.ContainsRune("-.:,+@'", r):
			return n
		}
	}
	return n
}

// closingQuote returns the index of the quote that closes the one at the start of text, or 0.
func closingQuote(text string) int {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case text[0]:
			return i
		}
	}
	return 0
}
