package pgp

import (
	"bufio"
	"context"
	"io"
	"slices"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"signalbox.internal/node/service"
	"signalbox.internal/odb/textlimit"
)

// The modes of signatures.
const (
	Detached = "detached" // only the signature
	Inline   = "inline"   // a message with the content and the signature
	Clear    = "clear"    // readable text, followed by the signature
)

// Output describes a message to be written.
type Output struct {
	To       []Keys // the recipients; if empty, the content is only signed
	Signer   *Keys  // required without recipients
	Mode     string // of a signature without encryption
	Armor    bool
	Compress bool
	Name     string // the file name that is stored in the message
	Now      time.Time
}

// Write encrypts content, signs it, or both. After an error, the output is incomplete.
func Write(ctx context.Context, to io.Writer, content io.Reader, o Output) error {
	var recipients, signer []*openpgp.Entity
	for _, k := range o.To {
		list, err := k.recipients(o.Now)
		if err != nil {
			return err
		}
		recipients = slices.Concat(recipients, list)
	}
	if o.Signer != nil {
		var err error
		if signer, err = o.Signer.signer(o.Now); err != nil {
			return err
		}
	}
	config := configAt(o.Now)
	if o.Compress {
		config.DefaultCompressionAlgo = packet.CompressionZIP
	}
	if o.Mode == Clear {
		return writeClear(to, content, signer, config)
	}
	kind, buffered := messageKind, bufio.NewWriterSize(to, chunkSize)
	if o.Mode == Detached {
		kind = signatureKind
	}
	err := writeArmored(buffered, kind, o.Armor, func(w io.Writer) error {
		plain, err := o.start(w, recipients, signer, config)
		if err != nil {
			return err
		}
		if _, err := service.Copy(ctx, plain, content); err != nil {
			return err
		}
		return plain.Close()
	})
	if err != nil {
		return err
	}
	return buffered.Flush()
}

// start returns the writer of the content.
func (o Output) start(w io.Writer, recipients, signer []*openpgp.Entity, config *packet.Config) (io.WriteCloser, error) {
	hints := &openpgp.FileHints{FileName: textlimit.Prefix(o.Name, 255), ModTime: o.Now}
	switch {
	case len(recipients) > 0:
		return openpgp.Encrypt(w, recipients, nil, signer, hints, config)
	case o.Mode == Detached:
		return openpgp.DetachSignWriter(w, signer, &openpgp.SignParams{Config: config})
	}
	return openpgp.Sign(w, signer, hints, config)
}
