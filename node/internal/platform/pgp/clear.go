package pgp

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/ProtonMail/go-crypto/openpgp/clearsign"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"signalbox.internal/node/service"
)

const (
	maxClearText = 8 << 20 // clear-signed text is held in memory
	maxClearLine = 19_000  // GnuPG rejects longer lines
)

func readClearText(from io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(from, maxClearText+1))
	if len(text) > maxClearText {
		return nil, clearTooLarge()
	}
	return text, err
}

func clearTooLarge() error {
	return tooLarge("a clear-signed text is limited to %d bytes; use an inline or a detached signature", maxClearText)
}

// readClear reads a clear-signed message. As in GnuPG, its content ends with a line break.
func (r *reader) readClear(ctx context.Context, from io.Reader) error {
	text, err := readClearText(from)
	if err != nil {
		return err
	}
	block, rest := clearsign.Decode(text)
	if block == nil {
		return damaged()
	}
	if len(bytes.Trim(rest, blank)) > 0 {
		return trailingData()
	}
	r.detached = true
	if err := r.readPackets(ctx, block.ArmoredSignature.Body); err != nil {
		return err
	}
	content := append(block.Plaintext, '\n') //nolint:gocritic // the block is not used again
	switch r.hasContent = true; {
	case len(r.policy.Decrypt) > 0:
		return notEncrypted()
	case int64(len(content)) > r.limit:
		return r.exceeded
	}
	_, _ = r.verifier.Write(block.Bytes) // never fails
	if _, err := r.content.Write(content); err != nil {
		return r.failure.set(err)
	}
	return nil
}

// writeClear signs text. The library's encoder omits the armor's checksum, which GnuPG 2.2 needs.
func writeClear(to io.Writer, from io.Reader, signer []*openpgp.Entity, config *packet.Config) error {
	text, err := readClearText(from)
	if err != nil {
		return err
	}
	var signed, escaped, signature, out bytes.Buffer
	for line := range bytes.SplitSeq(bytes.TrimSuffix(text, []byte("\n")), []byte("\n")) {
		if line = bytes.TrimRight(line, " \t\r"); len(line) > maxClearLine || bytes.IndexByte(line, 0) >= 0 {
			return service.Errorf(http.StatusInternalServerError, service.CodeArguments,
				"a clear signature requires text with lines of at most %d bytes; use an inline or a detached signature", maxClearLine)
		}
		if bytes.HasPrefix(line, []byte("-")) {
			escaped.WriteString("- ")
		}
		fmt.Fprintf(&escaped, "%s\n", line)
		fmt.Fprintf(&signed, "%s\r\n", line)
	}
	signed.Truncate(signed.Len() - len("\r\n"))
	if err := openpgp.DetachSignWithParams(&signature, signer, &signed, &openpgp.SignParams{TextSig: true, Config: config}); err != nil {
		return err
	}
	parsed, err := packet.Read(bytes.NewReader(signature.Bytes()))
	s, ok := parsed.(*packet.Signature)
	if !ok || err != nil {
		return fmt.Errorf("read the new signature: %w", err)
	}
	fmt.Fprintf(&out, "%s%s-----\nHash: %s\n\n%s", armorStart, clearKind, strings.Replace(s.Hash.String(), "SHA-", "SHA", 1), escaped.Bytes())
	if err := writeArmored(&out, signatureKind, true, func(w io.Writer) error { _, err := signature.WriteTo(w); return err }); err != nil {
		return err
	}
	if out.Len() > maxClearText {
		return clearTooLarge()
	}
	_, err = out.WriteTo(to)
	return err
}
