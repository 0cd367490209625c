package consumer

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/service"
)

// pgpCalls is the [callSequence] of a channel with pgp.decrypt or pgp.verify. It reads and checks
// the whole file, and only then runs the ordinary sequence on its content.
type pgpCalls struct {
	*channelRunner
	delivery *connector.Delivery

	plain   *connector.Delivery // the verified content; nil until the checks have passed
	calls   callSequence        // of plain
	blobs   *service.Blobs      // holds the content of a stream
	openErr *service.Error
}

// prepareCall implements [callSequence]. The content serves all attempts and batches.
func (s *pgpCalls) prepareCall(ctx context.Context, serviceName string) (int, bool) {
	if s.calls == nil {
		if s.openErr = s.open(ctx); s.openErr != nil {
			return 0, true
		}
	}
	return s.calls.prepareCall(ctx, serviceName)
}

// fillInput implements [callSequence].
func (s *pgpCalls) fillInput(ctx context.Context, c *service.Call) *service.Error {
	if s.calls == nil && s.openErr == nil { // a dead letter is not prepared
		s.openErr = s.open(ctx)
	}
	if s.openErr != nil {
		return s.openErr
	}
	c.Message.Meta = s.plain.Meta
	return s.calls.fillInput(ctx, c)
}

func (s *pgpCalls) addLocation(callErr *service.Error) *service.Error {
	if s.calls == nil {
		return callErr
	}
	return s.calls.addLocation(callErr)
}

func (s *pgpCalls) advance() bool { return s.calls.advance() }

func (s *pgpCalls) storable() *connector.Delivery { return s.plain }

func (s *pgpCalls) close() {
	if s.calls != nil {
		s.calls.close()
	}
	if s.blobs != nil {
		s.blobs.Close()
	}
	s.plain, s.calls, s.blobs = nil, nil, nil
}

// open sets plain and calls if the file passes the channel's checks.
func (s *pgpCalls) open(ctx context.Context) *service.Error {
	switch {
	case s.delivery.Fault != nil:
		return s.delivery.Fault
	case sizeOf(s.delivery) == 0 && s.delivery.Stream == nil:
		return connector.EmptyFile()
	}
	plain, err := s.read(ctx)
	if err == nil {
		s.plain, s.calls = plain, s.newPlainSequence(plain)
		return nil
	}
	s.close()
	if failed, ok := errors.AsType[*pgp.ReadError](err); ok {
		return readError(&records.ReadError{Err: failed.Err})
	}
	return service.AsError(err)
}

// read returns a copy of the delivery with the file's content.
func (s *pgpCalls) read(ctx context.Context) (*connector.Delivery, error) {
	policy, err := s.policy()
	if err != nil {
		return nil, err
	}
	plain := *s.delivery
	file, _ := plain.Meta["file"].(map[string]any)
	name, _ := file["name"].(string)
	name = pgp.PlainName(name)
	plain.Type = payload.TypeOfFile(name, s.channel.S.Body)
	var signer *pgp.Signer
	if plain.Stream != nil {
		plain.Stream, signer, err = s.readStream(ctx, policy)
	} else {
		var content bytes.Buffer
		signer, err = pgp.Read(ctx, &content, io.NewSectionReader(bytes.NewReader(plain.Body), 0, int64(len(plain.Body))), policy)
		plain.Body = content.Bytes()
	}
	switch {
	case err != nil:
		return nil, err
	case sizeOf(&plain) == 0 && s.channel.S.File.Empty == "fail":
		return nil, connector.EmptyFile()
	}
	plain.Meta = map[string]any{}
	maps.Copy(plain.Meta, s.delivery.Meta)
	plain.Meta["pgp"] = map[string]any{"name": name, "signer": signer}
	return &plain, nil
}

// readStream writes the content to the spool, and returns a stream that reads it from there.
func (s *pgpCalls) readStream(ctx context.Context, policy pgp.Policy) (*connector.Stream, *pgp.Signer, error) {
	source := s.delivery.Stream
	message, err := source.Open(ctx)
	if err != nil {
		return nil, nil, &pgp.ReadError{Err: err}
	}
	defer func() { _ = message.Close() }() // only read
	if source.Size == 0 {
		return nil, nil, connector.EmptyFile()
	}
	var signer *pgp.Signer
	s.blobs = s.m.cfg.Invoker.NewBlobs()
	blob, err := s.blobs.Write("", "", func(to io.Writer) (err error) {
		signer, err = pgp.Read(ctx, to, io.NewSectionReader(message, 0, source.Size), policy)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	content, err := s.blobs.Open(blob)
	stream := *source
	stream.Name, stream.Size = pgp.PlainName(source.Name), blob.Size
	stream.Open = func(context.Context) (connector.Content, error) { return sharedContent{content}, nil }
	return &stream, signer, err
}

// sharedContent stays open until its sequence is closed.
type sharedContent struct{ io.ReaderAt }

// Close implements [io.Closer].
func (sharedContent) Close() error { return nil }

// policy returns the channel's keys and the limit for this file.
func (s *pgpCalls) policy() (pgp.Policy, error) {
	p, err := s.pgpKeys()
	p.MaxSize, p.Setting = int64(s.channel.S.File.MaxSize), "file.max_size"
	if s.delivery.Stream == nil {
		p.MaxSize, p.Setting = int64(s.channel.S.MaxBody), "set by max_body or the node's memory; set file.batch or body=blob for larger files"
	}
	return p, err
}

// pgpKeys looks up the keys on each use, so that a changed key needs no restart of the channel.
func (cr *channelRunner) pgpKeys() (p pgp.Policy, err error) {
	rules, keyring := cr.channel.S.PGP, cr.m.cfg.PGP
	if keyring == nil {
		return p, pgp.KeyError("this node has no PGP keys")
	}
	if p.Decrypt, err = keyring.PGPKeys(rules.Decrypt); err == nil {
		p.Verify, err = keyring.PGPKeys(rules.Verify)
	}
	p.Now = cr.m.cfg.Now()
	return p, err
}

// pgpReasons reports keys with which no file can pass, before one arrives.
func (cr *channelRunner) pgpReasons() []string {
	if !cr.channel.S.PGP.Enabled() {
		return nil
	}
	p, err := cr.pgpKeys()
	if err == nil {
		err = p.Check()
	}
	if err == nil {
		return nil
	}
	return []string{"every file will fail: " + errorMessage(err)}
}
