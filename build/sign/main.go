// Command sign signs release binaries for remote upgrades, in minisign's format. The same key and
// file give the same signature.
//
//	sign SECRET-KEY          prints the public key
//	sign SECRET-KEY FILE...  writes FILE.minisig
//
// The password of an encrypted key is read from SIGNING_PASSWORD.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"aead.dev/minisign"
)

func main() {
	if err := run(os.Args[1:], os.Getenv("SIGNING_PASSWORD"), os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "sign:", err)
		os.Exit(1)
	}
}

func run(args []string, password string, out io.Writer) error {
	if len(args) == 0 {
		return errors.New("usage: sign SECRET-KEY [FILE...]")
	}
	key, err := readKey(args[0], password)
	if err != nil {
		return fmt.Errorf("read the secret key %s (an encrypted one needs SIGNING_PASSWORD): %w", args[0], err)
	}
	if len(args) == 1 {
		_, err := fmt.Fprintln(out, key.Public())
		return err
	}
	for _, path := range args[1:] {
		if err := sign(key, path); err != nil {
			return err
		}
	}
	return nil
}

func readKey(path, password string) (key minisign.PrivateKey, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return key, err
	}
	if minisign.IsEncrypted(text) {
		return minisign.DecryptKey(password, text)
	}
	err = key.UnmarshalText(text)
	return key, err
}

func sign(key minisign.PrivateKey, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	hashed := minisign.NewReader(file)
	_, err = io.Copy(io.Discard, hashed)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	signature := hashed.SignWithComments(key, "file:"+filepath.Base(path)+"\thashed", "signature of a Signalbox release")
	return os.WriteFile(path+".minisig", signature, 0o644)
}
