// Package onetime generates the one-time codes that users copy from a node's console. It
// does not store or check them.
package onetime

import (
	"crypto/rand"
	"strings"
)

// A code has 12 characters, of which no two look alike: 59 bits of entropy.
const (
	alphabet = "23456789ABCDEFGHJKLMNPQRSTVWXYZ"
	length   = 12
)

// New returns a random code in the form XXXX-XXXX-XXXX.
func New() string {
	code := make([]byte, 0, length)
	for len(code) < length {
		var b [1]byte
		_, _ = rand.Read(b[:])                 // documented never to fail
		if int(b[0]) < 256-256%len(alphabet) { // larger values would favor the first characters
			code = append(code, alphabet[int(b[0])%len(alphabet)])
		}
	}
	return string(code[:4]) + "-" + string(code[4:8]) + "-" + string(code[8:])
}

// Normalize removes dashes and spaces and converts to upper case, so that typed codes can be compared.
func Normalize(code string) string {
	return strings.ToUpper(strings.NewReplacer("-", "", " ", "").Replace(code))
}
