package pgp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

const (
	defaultMaxSize = 1 << 30
	largestMaxSize = 1 << 50
)

// Keyring finds keys by the names of their security definitions.
type Keyring interface {
	// PGPKeys returns the keys of the enabled definitions among names. It returns a [KeyError] if a
	// definition is missing or cannot be used, or if all are disabled.
	PGPKeys(names []string) ([]Keys, error)
}

// operations implements the host operations on top of real or fake cryptography.
type operations struct {
	keyring  Keyring
	now      func() time.Time
	read     func(context.Context, io.Writer, *io.SectionReader, Policy) (*Signer, error)
	write    func(context.Context, io.Writer, io.Reader, Output) error
	detached func(context.Context, io.Reader, *io.SectionReader, []Keys, time.Time) (*Signer, error)
}

// Effects declares what the operations of PGP do.
var Effects = effect.Declarations{
	"pgp.encrypt": effect.Reads | effect.InCluster,
	"pgp.verify":  effect.Reads | effect.InCluster,
	"pgp.decrypt": effect.Reads | effect.InCluster | effect.Secret,
	"pgp.sign":    effect.Reads | effect.InCluster | effect.Secret,
}

// Operations returns the operations for [service.NewHost]. They change no other system.
func Operations(keyring Keyring, now func() time.Time) map[string]service.Operation {
	return operations{keyring: keyring, now: now, read: Read, write: Write, detached: VerifyDetached}.table()
}

func (o operations) table() map[string]service.Operation {
	ops := map[string]service.Operation{}
	add(ops, "pgp.encrypt", o.encrypt)
	add(ops, "pgp.decrypt", o.decrypt)
	add(ops, "pgp.sign", o.sign)
	add(ops, "pgp.verify", o.verify)
	return ops
}

func add[A any](ops map[string]service.Operation, name string, run func(context.Context, *service.Blobs, A) (any, error)) {
	ops[name] = func(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
		var args A
		if err := service.DecodeArgs(name, raw, &args); err != nil {
			return nil, err
		}
		result, err := run(ctx, c.Blobs, args)
		if failed, ok := errors.AsType[*ReadError](err); ok {
			err = failed.Err
		}
		return result, err
	}
}

func badArguments(format string, args ...any) error {
	return service.Errorf(http.StatusInternalServerError, service.CodeArguments, format, args...)
}

// keys resolves an argument. An empty list is an error, so that a missing setting never disables a check.
func (o operations) keys(argument string, names []string) ([]Keys, error) {
	if len(names) == 0 || len(names) > maxRecipients || slices.Contains(names, "") {
		return nil, badArguments("%s must name 1 to %d security definitions of type pgp", argument, maxRecipients)
	}
	return o.keyring.PGPKeys(names)
}

type encryptArgs struct {
	Blob     service.Blob `json:"blob"`
	To       []string     `json:"to"`
	Sign     *string      `json:"sign"`
	Armor    bool         `json:"armor"`
	Compress bool         `json:"compress"`
}

func (o operations) encrypt(ctx context.Context, blobs *service.Blobs, a encryptArgs) (any, error) {
	to, err := o.keys("to", a.To)
	if err != nil {
		return nil, err
	}
	out := Output{To: to, Armor: a.Armor, Compress: a.Compress}
	if a.Sign != nil {
		keys, err := o.keys("sign", []string{*a.Sign})
		if err != nil {
			return nil, err
		}
		out.Signer = &keys[0]
	}
	return o.create(ctx, blobs, a.Blob, out)
}

type signArgs struct {
	Blob  service.Blob `json:"blob"`
	Key   string       `json:"key"`
	Mode  string       `json:"mode"`
	Armor bool         `json:"armor"`
}

func (o operations) sign(ctx context.Context, blobs *service.Blobs, a signArgs) (any, error) {
	mode := cmp.Or(a.Mode, Detached)
	if mode != Detached && mode != Inline && mode != Clear {
		return nil, badArguments("mode must be detached, inline or clear, got %.40q", mode)
	}
	keys, err := o.keys("key", []string{a.Key})
	if err != nil {
		return nil, err
	}
	return o.create(ctx, blobs, a.Blob, Output{Signer: &keys[0], Mode: mode, Armor: a.Armor || mode == Clear})
}

// create writes a message to a new blob, which is named after its content.
func (o operations) create(ctx context.Context, blobs *service.Blobs, blob service.Blob, out Output) (any, error) {
	content, err := blobs.Open(blob)
	if err != nil {
		return nil, err
	}
	out.Name, out.Now = blob.Name, o.now()
	mediaType, extension := "application/octet-stream", ".pgp"
	switch {
	case out.Mode == Detached && out.Armor:
		mediaType, extension = "application/pgp-signature", ".asc"
	case out.Mode == Detached:
		extension = ".sig"
	case out.Armor:
		mediaType, extension = "text/plain", ".asc"
	}
	if blob.Name != "" {
		blob.Name += extension
	}
	return blobs.Write(mediaType, blob.Name, func(w io.Writer) error { return o.write(ctx, w, content, out) })
}

// opened is the result of decrypt and verify.
type opened struct {
	Blob   service.Blob `json:"blob"`
	Signer *Signer      `json:"signer"`
}

type decryptArgs struct {
	Blob    service.Blob `json:"blob"`
	Keys    []string     `json:"keys"`
	Verify  []string     `json:"verify"`
	MaxSize int64        `json:"max_size"`
}

func (o operations) decrypt(ctx context.Context, blobs *service.Blobs, a decryptArgs) (_ any, err error) {
	p := Policy{MaxSize: a.MaxSize}
	if p.Decrypt, err = o.keys("keys", a.Keys); err == nil && a.Verify != nil {
		p.Verify, err = o.keys("verify", a.Verify)
	}
	if err != nil {
		return nil, err
	}
	return o.open(ctx, blobs, a.Blob, p)
}

type verifyArgs struct {
	Blob      service.Blob  `json:"blob"`
	Keys      []string      `json:"keys"`
	Signature *service.Blob `json:"signature"`
	MaxSize   int64         `json:"max_size"`
}

func (o operations) verify(ctx context.Context, blobs *service.Blobs, a verifyArgs) (any, error) {
	keys, err := o.keys("keys", a.Keys)
	if err != nil {
		return nil, err
	}
	if a.Signature == nil {
		return o.open(ctx, blobs, a.Blob, Policy{Verify: keys, MaxSize: a.MaxSize})
	}
	content, err := blobs.Open(a.Blob)
	if err != nil {
		return nil, err
	}
	signature, err := blobs.Open(*a.Signature)
	if err != nil {
		return nil, err
	}
	signer, err := o.detached(ctx, content, signature, keys, o.now())
	return opened{a.Blob, signer}, err
}

// open returns the content of a message as a new blob. Its handle exists only after verification.
func (o operations) open(ctx context.Context, blobs *service.Blobs, blob service.Blob, p Policy) (any, error) {
	if p.MaxSize < 0 {
		return nil, badArguments("max_size must not be negative")
	}
	message, err := blobs.Open(blob)
	if err != nil {
		return nil, err
	}
	p.MaxSize, p.Setting, p.Now = min(cmp.Or(p.MaxSize, defaultMaxSize), largestMaxSize), "the option maxSize or max_size", o.now()
	var result opened
	name := PlainName(blob.Name)
	result.Blob, err = blobs.Write(service.TypeOfName(name), name, func(w io.Writer) (err error) {
		result.Signer, err = o.read(ctx, w, message, p)
		return err
	})
	return result, err
}
