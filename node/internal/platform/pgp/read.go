package pgp

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	pgperrors "github.com/ProtonMail/go-crypto/openpgp/errors"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"signalbox.internal/node/service"
)

// maxCompressions limits the nesting of compressed packets.
const maxCompressions = 2

// Policy says which messages are accepted. At least one list must have keys.
type Policy struct {
	Decrypt []Keys // the message must be encrypted for one of them; if empty, it must not be encrypted
	Verify  []Keys // it must have a valid signature by one of them; if empty, signatures are ignored
	Now     time.Time

	MaxSize int64  // of the content, in bytes
	Setting string // the name of that limit, for its error
}

// PlainName returns a file name without its PGP extension.
func PlainName(name string) string {
	extension := path.Ext(name)
	if name == extension || !slices.Contains([]string{".pgp", ".gpg", ".asc"}, strings.ToLower(extension)) {
		return name
	}
	return strings.TrimSuffix(name, extension)
}

// Read writes the content of a binary, armored or clear-signed message to content. Those bytes are
// not verified until it returns nil, so the caller must hold them back, and discard them after an
// error. The signer is nil if the policy requires none.
//
// An error is a [*ReadError], an error of content or ctx, or a [*service.Error].
func Read(ctx context.Context, content io.Writer, message *io.SectionReader, p Policy) (*Signer, error) {
	if len(p.Decrypt)+len(p.Verify) == 0 {
		return nil, KeyError("no PGP key is named")
	}
	r := newReader(content, p)
	if limit := max(minExpanded, maxExpansion*message.Size()); limit < p.MaxSize {
		r.limit, r.exceeded = limit, tooLarge("the PGP message expands to more than %d times its size; ask the sender to use zip or zlib compression, or none", maxExpansion)
	}
	return r.finish(r.readMessage(ctx, message))
}

// VerifyDetached checks a binary or armored signature of content. Its errors are those of [Read].
func VerifyDetached(ctx context.Context, content io.Reader, signature *io.SectionReader, trusted []Keys, now time.Time) (*Signer, error) {
	if len(trusted) == 0 {
		return nil, KeyError("no PGP key is named")
	}
	r := newReader(io.Discard, Policy{Verify: trusted, Now: now})
	return r.finish(r.readDetached(ctx, watched{content, &r.failure}, signature))
}

// reader holds the state of one message.
type reader struct {
	policy   Policy
	content  io.Writer
	limit    int64
	exceeded error
	failure  firstError
	verifier verifier

	sessionKeys  []*packet.EncryptedKey
	hasPassword  bool
	recipient    *openpgp.Entity // set once decryption has started
	compressions int
	detached     bool // only signatures are allowed
	hasContent   bool
	complete     bool // the encrypted packet has ended
}

func newReader(content io.Writer, p Policy) *reader {
	return &reader{
		policy: p, content: content, verifier: verifier{trusted: p.Verify, now: p.Now},
		limit: p.MaxSize, exceeded: tooLarge("the content of the PGP message exceeds %d bytes (%s)", p.MaxSize, p.Setting),
	}
}

// finish returns the signer of a message that was read, or the most specific error.
func (r *reader) finish(err error) (_ *Signer, result error) {
	defer recoverDamage(&result)
	if failure := r.failure.get(); failure != nil {
		return nil, failure
	}
	if err == nil {
		return r.verifier.signer(r.recipient)
	}
	if known, ok := errors.AsType[*service.Error](err); ok {
		return nil, known
	}
	if unsupported, ok := errors.AsType[pgperrors.UnsupportedError](err); ok && r.recipient == nil {
		return nil, invalid("the PGP message uses an unsupported feature (%.100s); ask the sender for AES and zip or zlib compression", string(unsupported))
	}
	return nil, damaged()
}

// newLayer allows for the framing of the content in addition to its limit.
func (r *reader) newLayer(ctx context.Context, from io.Reader) *layer {
	return &layer{ctx: ctx, from: from, failure: &r.failure, left: r.limit + r.limit/32 + maxOverhead, exceeded: r.exceeded}
}

func (r *reader) readMessage(ctx context.Context, message *io.SectionReader) (err error) {
	defer recoverDamage(&err)
	in := r.open(ctx, message)
	switch in.kind {
	case binaryKind, messageKind:
		err = r.readInput(ctx, in)
	case clearKind:
		err = r.readClear(ctx, in.text)
	case signatureKind:
		return onlySignature()
	default:
		return notPGP()
	}
	switch {
	case err != nil || r.hasContent:
		return err
	case len(r.verifier.signatures) > 0 && r.recipient == nil:
		return onlySignature()
	}
	return damaged()
}

func notPGP() error {
	return invalid("the content is not a PGP message; ask the sender to encrypt or sign it, or check which files are picked up")
}

func onlySignature() error {
	return invalid("the content is only a detached signature; verify it together with the signed file, with pgp.verify in a service")
}

func (r *reader) readDetached(ctx context.Context, content io.Reader, signature *io.SectionReader) (err error) {
	defer recoverDamage(&err)
	r.detached = true
	in := r.open(ctx, signature)
	if in.kind != binaryKind && in.kind != signatureKind {
		return notDetached()
	}
	if err := r.readInput(ctx, in); err != nil {
		return err
	}
	if _, err = service.Copy(ctx, &r.verifier, content); err != nil {
		return r.failure.set(err)
	}
	return nil
}

func notDetached() error {
	return invalid("the signature is not a detached PGP signature; to verify a message that contains its signature, pass only that message")
}

// readPackets reads a layer to its end.
func (r *reader) readPackets(ctx context.Context, from io.Reader) error {
	l := r.newLayer(ctx, from)
	buffered := bufio.NewReaderSize(l, 32<<10)
	for {
		p, err := nextPacket(buffered)
		switch {
		case err == io.EOF && p == nil: //nolint:errorlint // a wrapped one means a truncated packet
			return nil
		case err != nil && r.canSkip(p, err):
			continue
		case err != nil:
			return err
		}
		l.inData = true
		if err := r.readPacket(ctx, p); err != nil {
			return err
		}
		l.inData = false
	}
}

// canSkip reports whether the message is usable without a packet that could not be parsed.
func (r *reader) canSkip(p packet.Packet, err error) bool {
	_, unknown := errors.AsType[pgperrors.UnknownPacketTypeError](err)
	_, unsupported := errors.AsType[pgperrors.UnsupportedError](err)
	switch p.(type) {
	case *packet.Signature, *packet.OnePassSignature:
		r.verifier.unsupported = true
		return unsupported
	case *packet.EncryptedKey, *packet.SymmetricKeyEncrypted: // for another recipient
		return unsupported
	}
	return unknown
}

// readPacket accepts exactly one literal packet, which must be inside the encrypted packet if there is one.
func (r *reader) readPacket(ctx context.Context, p packet.Packet) error {
	switch p.(type) {
	case *packet.Marker, packet.Padding:
		return nil
	case *packet.Signature:
	default:
		if r.detached {
			return notDetached()
		}
	}
	if r.complete {
		return trailingData()
	}
	outermost := r.recipient == nil && r.compressions == 0 && !r.hasContent && r.verifier.announced == 0
	switch p := p.(type) {
	case *packet.Signature:
		return r.verifier.add(p, !r.hasContent)
	case *packet.EncryptedKey:
		if outermost {
			return r.addSessionKey(p)
		}
	case *packet.SymmetricKeyEncrypted:
		r.hasPassword = true
		if outermost {
			return nil
		}
	case packet.EncryptedDataPacket:
		if outermost {
			return r.readEncrypted(ctx, p)
		}
	default:
		return r.readPlain(ctx, p)
	}
	return r.unexpected()
}

// readPlain reads a packet that must be encrypted if the policy requires encryption.
func (r *reader) readPlain(ctx context.Context, p packet.Packet) error {
	if r.hasContent {
		return r.unexpected()
	}
	switch p := p.(type) {
	case *packet.OnePassSignature:
		return r.verifier.announce(*p)
	case *packet.Compressed:
		if r.compressions++; r.compressions > maxCompressions {
			return tooLarge("the PGP message is compressed more than %d times", maxCompressions)
		}
		ahead := startReadAhead(p.Body)
		defer ahead.stop()
		return r.readPackets(ctx, ahead)
	case *packet.LiteralData:
		return r.copyContent(p.Body)
	}
	return r.unexpected()
}

func (r *reader) unexpected() error {
	switch {
	case r.recipient != nil:
		return damaged()
	case r.hasContent:
		return trailingData()
	}
	return notPGP()
}

func trailingData() error {
	return invalid("the PGP message is followed by other data; ask the sender for one message per file")
}

// copyContent writes the content to the caller and to the verifier.
func (r *reader) copyContent(from io.Reader) error {
	if len(r.policy.Decrypt) > 0 && r.recipient == nil {
		return notEncrypted()
	}
	r.hasContent = true
	out := bufio.NewWriterSize(writerFunc(func(p []byte) (int, error) {
		if _, err := r.content.Write(p); err != nil {
			return 0, r.failure.set(err)
		}
		return r.verifier.Write(p)
	}), chunkSize)
	n, err := out.ReadFrom(io.LimitReader(from, r.limit+1))
	if n > r.limit {
		return r.exceeded
	}
	return cmp.Or(err, out.Flush())
}

type writerFunc func([]byte) (int, error)

// Write implements [io.Writer].
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
