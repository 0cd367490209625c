package fileops

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"

	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

const (
	codeEML = "eml.invalid"

	maxEML     = 64 << 20 // it is parsed in memory
	maxEMLText = 4 << 20
)

type emlArgs struct {
	data
	Charset string `json:"charset"`
}

func emlParse(ctx context.Context, blobs *service.Blobs, a emlArgs) (any, error) {
	const outlookMessage, tnef = "\xd0\xcf\x11\xe0", "\x78\x9f\x3e\x22"
	fallback := cmp.Or(a.Charset, "windows-1252")
	if _, err := charset.UTF8(fallback, nil); err != nil {
		return nil, err
	}
	r, err := a.open(ctx, blobs)
	if err != nil {
		return nil, err
	}
	if r.Size() > maxEML {
		return nil, fault.New(fault.Limit, "the mail has %d bytes; eml.parse accepts up to %d MiB", r.Size(), maxEML>>20)
	}
	raw := make([]byte, r.Size())
	if _, err := io.ReadFull(r, raw); err != nil {
		return nil, err
	}
	if bytes.HasPrefix(raw, []byte(outlookMessage)) || bytes.HasPrefix(raw, []byte(tnef)) {
		return nil, fault.New(codeEML, "this is a Microsoft Office file such as .msg or winmail.dat, not a MIME message; ask the sender for an .eml file")
	}
	m, err := mail.Parse(raw, fallback, maxEMLText)
	if errors.Is(err, mail.ErrTooLarge) {
		return nil, fault.New(fault.Limit, "%v", err)
	}
	if err != nil {
		return nil, fault.New(codeEML, "%v", err)
	}
	// The spool limits what a call retains, however many mails it parses.
	err = m.SetBlobs(blobs, func(content []byte, mediaType, name string) (service.Blob, error) {
		return blobs.Write(mediaType, name, func(w io.Writer) error {
			_, err := w.Write(content)
			return err
		})
	})
	return m, err
}
