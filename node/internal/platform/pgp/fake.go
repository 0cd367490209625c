package pgp

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"signalbox.internal/node/service"
)

// FakeOperations returns the operations for the test kits, which have no keys. Every name is a
// key, and a message is its content after a line that names the recipients and the signer.
// Arguments are checked, and messages rejected, with the error codes of a node.
func FakeOperations() map[string]service.Operation {
	return operations{keyring: fakeKeyring{}, now: time.Now, read: readFake, write: writeFake, detached: verifyFake}.table()
}

type fakeKeyring struct{}

// PGPKeys implements [Keyring].
func (fakeKeyring) PGPKeys(names []string) (list []Keys, _ error) {
	for _, name := range names {
		list = append(list, Keys{Name: name})
	}
	return list, nil
}

const fakeStart = "FAKE PGP "

type fakeHeader struct {
	To       []string `json:"to,omitempty"`
	Signer   string   `json:"signer,omitempty"`
	Detached bool     `json:"detached,omitempty"`
	Sum      string   `json:"sha256"`
}

func sumOf(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

func writeFake(_ context.Context, to io.Writer, from io.Reader, o Output) error {
	content, err := io.ReadAll(from)
	if err != nil {
		return err
	}
	h := fakeHeader{Detached: o.Mode == Detached, Sum: sumOf(content)}
	for _, k := range o.To {
		h.To = append(h.To, k.Name)
	}
	if o.Signer != nil {
		h.Signer = o.Signer.Name
	}
	if h.Detached {
		content = nil
	}
	line, _ := json.Marshal(h) // it has only texts
	_, err = fmt.Fprintf(to, "%s%s\n%s", fakeStart, line, content)
	return err
}

func parseFake(from io.Reader) (h fakeHeader, content []byte, err error) {
	buffered := bufio.NewReader(from)
	line, _ := buffered.ReadBytes('\n')
	if text, ok := bytes.CutPrefix(line, []byte(fakeStart)); !ok || json.Unmarshal(text, &h) != nil {
		return h, nil, invalid("the content is not a PGP message of this test; tests have no keys, so create it with pgp.encrypt or pgp.sign")
	}
	content, err = io.ReadAll(buffered)
	return h, content, err
}

func readFake(_ context.Context, to io.Writer, message *io.SectionReader, p Policy) (*Signer, error) {
	h, content, err := parseFake(message)
	switch {
	case err != nil:
		return nil, err
	case h.Detached:
		return nil, onlySignature()
	case len(h.To) == 0 && len(p.Decrypt) > 0:
		return nil, notEncrypted()
	case len(h.To) > 0 && len(p.Decrypt) == 0:
		return nil, onlyVerifying()
	case len(h.To) > 0 && !slices.ContainsFunc(p.Decrypt, func(k Keys) bool { return slices.Contains(h.To, k.Name) }):
		return nil, wrongRecipient("the PGP message is encrypted for %v, not for %s", h.To, namesOf(p.Decrypt))
	case len(h.To) > 0 && h.Sum != sumOf(content):
		return nil, damaged()
	case int64(len(content)) > p.MaxSize:
		return nil, newReader(to, p).exceeded
	}
	if _, err := to.Write(content); err != nil || len(p.Verify) == 0 {
		return nil, err
	}
	return h.signer(content, p.Verify, p.Now)
}

func verifyFake(_ context.Context, from io.Reader, signature *io.SectionReader, trusted []Keys, now time.Time) (*Signer, error) {
	h, _, err := parseFake(signature)
	if err != nil {
		return nil, err
	}
	if !h.Detached {
		return nil, notDetached()
	}
	content, err := io.ReadAll(from)
	if err != nil {
		return nil, err
	}
	return h.signer(content, trusted, now)
}

func (h fakeHeader) signer(content []byte, trusted []Keys, now time.Time) (*Signer, error) {
	switch {
	case h.Signer == "":
		return nil, notSigned()
	case !slices.ContainsFunc(trusted, func(k Keys) bool { return k.Name == h.Signer }):
		return nil, badSignature("the signature is by %s, not by %s", h.Signer, namesOf(trusted))
	case h.Sum != sumOf(content):
		return nil, badSignature("the signature does not match the content")
	}
	sum := sha256.Sum256([]byte(h.Signer))
	return &Signer{Key: h.Signer, Fingerprint: fmt.Sprintf("%X", sum[:20]), Time: now.UTC().Truncate(time.Second)}, nil
}
