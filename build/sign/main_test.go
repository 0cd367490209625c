package main

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"aead.dev/minisign"
)

func TestSignatureMatchesThePrintedKey(t *testing.T) {
	_, private, generateErr := minisign.GenerateKey(rand.Reader)
	text, marshalErr := private.MarshalText()
	key, file := filepath.Join(t.TempDir(), "key"), filepath.Join(t.TempDir(), "signalbox")
	var printed strings.Builder
	err := errors.Join(generateErr, marshalErr, os.WriteFile(key, text, 0o600), os.WriteFile(file, []byte("binary"), 0o600),
		run([]string{key}, "", &printed), run([]string{key, file}, "", nil))
	signature, readErr := os.ReadFile(file + ".minisig")
	var public minisign.PublicKey
	if err := errors.Join(err, readErr, public.UnmarshalText([]byte(strings.TrimSpace(printed.String())))); err != nil {
		t.Fatal(err)
	}
	streamed := minisign.NewReader(strings.NewReader("binary"))
	if _, err := new(bytes.Buffer).ReadFrom(streamed); err != nil || !streamed.Verify(public, signature) {
		t.Errorf("the signature is invalid (%v):\n%s", err, signature)
	}
	if run([]string{file}, "", nil) == nil {
		t.Error("a file that is not a key was accepted")
	}
}
