package joining

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"strings"
)

// nonceBytes is the length of what both sides add to a code by chance.
const nonceBytes = 32

// commitmentTo binds a box to its request and nonce before it hears the salt.
func commitmentTo(request, nonce []byte) []byte {
	m := hmac.New(sha256.New, nonce)
	m.Write(request)
	return m.Sum(nil)
}

// codeOf is what both sides show: 40 bits, in two groups.
func codeOf(request []byte, ca string, nonce, salt []byte) string {
	m := hmac.New(sha256.New, append(append([]byte("signalbox join code "), nonce...), salt...))
	m.Write([]byte(ca))
	m.Write(request)
	const digits = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"
	var b strings.Builder
	for i, x := range m.Sum(nil)[:8] {
		if i == 4 {
			b.WriteByte('-')
		}
		b.WriteByte(digits[x%32])
	}
	return b.String()
}

// thisBox tells this boot of this machine from others, and nothing else of it.
func thisBox() string {
	text, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		name, _ := os.Hostname() //nolint:errcheck // an empty name tells less
		text = []byte(name)
	}
	sum := sha256.Sum256(append([]byte("signalbox box "), text...))
	return hex.EncodeToString(sum[:])
}
