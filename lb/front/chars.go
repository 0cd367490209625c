package front

// Character classes. Each is the set of bytes that are valid in one part of a request.
const (
	classToken      = 1 << iota // a method or field name (RFC 9110, 5.6.2)
	classFieldValue             // a header value: any byte except control characters other than tab
	classTarget                 // a request target: visible ASCII except #
	classPlainPath              // a path that needs no decoding
	classHost                   // a host name
	classDigit                  // a decimal number
)

// byteClasses maps each byte to a bit mask of the character classes (classToken and so on) that
// contain it.
var byteClasses = func() (t [256]uint8) {
	for c := range 256 {
		if c >= 0x20 && c != 0x7f || c == '\t' {
			t[c] |= classFieldValue
		}
		if c > 0x20 && c < 0x7f && c != '#' {
			t[c] |= classTarget
		}
	}
	for _, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789") {
		t[c] |= classToken | classPlainPath | classHost
	}
	for _, c := range []byte("0123456789") {
		t[c] |= classDigit
	}
	for _, c := range []byte("!#$%&'*+-.^_`|~") {
		t[c] |= classToken
	}
	for _, c := range []byte("-._~") {
		t[c] |= classPlainPath | classHost
	}
	t['/'] |= classPlainPath
	return t
}()

// allInClass reports whether s is not empty and all its bytes are in class.
func allInClass(s string, class uint8) bool {
	for i := range len(s) {
		if byteClasses[s[i]]&class == 0 {
			return false
		}
	}
	return s != ""
}

// emptyOrInClass is like allInClass but accepts an empty string.
func emptyOrInClass(s string, class uint8) bool { return s == "" || allInClass(s, class) }
