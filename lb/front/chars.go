package front

// What a byte may be part of.
const (
	isToken  = 1 << iota // a method or a field's name (RFC 9110, 5.6.2)
	isText               // a field's value: all but control characters, and tabs
	isTarget             // a request target: all that is visible in ASCII but #
	isPlain              // a path that has nothing to decode
	isHost               // a host's name
	isDigit
)

var classes = func() (t [256]uint8) {
	for c := range 256 {
		if c >= 0x20 && c != 0x7f || c == '\t' {
			t[c] |= isText
		}
		if c > 0x20 && c < 0x7f && c != '#' {
			t[c] |= isTarget
		}
	}
	for _, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789") {
		t[c] |= isToken | isPlain | isHost
	}
	for _, c := range []byte("0123456789") {
		t[c] |= isDigit
	}
	for _, c := range []byte("!#$%&'*+-.^_`|~") {
		t[c] |= isToken
	}
	for _, c := range []byte("-._~") {
		t[c] |= isPlain | isHost
	}
	t['/'] |= isPlain
	return t
}()

// all reports whether s has at least one byte and only such ones.
func all(s string, class uint8) bool {
	for i := range len(s) {
		if classes[s[i]]&class == 0 {
			return false
		}
	}
	return s != ""
}

// only reports whether s has only bytes of the class; it may be empty.
func only(s string, class uint8) bool { return s == "" || all(s, class) }
