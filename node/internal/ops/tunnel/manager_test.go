package tunnel

import (
	"crypto/ed25519"
	"encoding/pem"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"
)

func TestKeyAsPeoplePasteIt(t *testing.T) {
	block, err := ssh.MarshalPrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), "")
	if err != nil {
		t.Fatal(err)
	}
	key := string(pem.EncodeToMemory(block))
	for _, prefix := range []string{"", " ", "\uFEFF", "\uFEFF "} {
		for _, lineBreak := range []string{"\n", "\r\n", "\r", "\n    ", " ", ""} {
			if _, err := ParseKey(prefix + strings.ReplaceAll(key, "\n", lineBreak)); err != nil {
				t.Errorf("with the prefix %q and the line break %q: %v", prefix, lineBreak, err)
			}
		}
	}
	if _, err := ParseKey(key[:len(key)/2]); err == nil {
		t.Error("a truncated key is accepted")
	}
}
