// Package binstoretest signs binaries for tests of remote upgrades.
package binstoretest

import (
	"bytes"
	"crypto/rand"
	"io"
	"os"
	"testing"

	"aead.dev/minisign"
)

// Signer has a key that exists only during a test.
type Signer struct {
	PublicKey string // a value for upgrade_keys
	private   minisign.PrivateKey
}

// NewSigner generates a key.
func NewSigner(t testing.TB) Signer {
	t.Helper()
	public, private, err := minisign.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return Signer{PublicKey: public.String(), private: private}
}

// Sign returns the content of a .minisig file.
func (s Signer) Sign(content []byte) string {
	r := minisign.NewReader(bytes.NewReader(content))
	_, _ = io.Copy(io.Discard, r) // it reads from memory
	return string(r.Sign(s.private))
}

// SignFile writes the .minisig file of a file.
func (s Signer) SignFile(t testing.TB, path string) {
	t.Helper()
	content, err := os.ReadFile(path) // the test's own file
	if err == nil {
		err = os.WriteFile(path+".minisig", []byte(s.Sign(content)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// HeaderSize is the length of the header in the result of [Executable].
const HeaderSize = 64

// Executable returns a file that has only the header of an executable for a platform, and a text.
func Executable(platform, text string) []byte {
	header := make([]byte, HeaderSize)
	copy(header, map[string]string{
		"linux/amd64":   "\x7fELF..............\x3e",
		"linux/arm64":   "\x7fELF..............\xb7",
		"linux/riscv64": "\x7fELF..............\xf3",
		"darwin/amd64":  "\xcf\xfa\xed\xfe\x07\x00\x00\x01",
		"darwin/arm64":  "\xcf\xfa\xed\xfe\x0c\x00\x00\x01",
		"windows/amd64": "MZ..\x64\x86",
	}[platform])
	return append(header, text...)
}
