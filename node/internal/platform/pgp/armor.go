package pgp

import (
	"bufio"
	"bytes"
	"context"
	"io"

	"github.com/ProtonMail/go-crypto/openpgp/armor"

	"signalbox.internal/odb/textfile"
)

const armorStart = "-----BEGIN PGP "

// The kinds of input. Those of armored input are the words of its first line.
const (
	binaryKind    = "binary"
	messageKind   = "MESSAGE"
	signatureKind = "SIGNATURE"
	clearKind     = "SIGNED MESSAGE"
)

// blank may surround armor: white space, the padding of block devices, and the DOS end mark.
const blank = " \t\r\n\x00\x1a"

// input is a message or a signature before its armor is removed.
type input struct {
	kind string // empty if it is not OpenPGP
	raw  *layer
	text *bufio.Reader // reads raw
}

// open detects the kind of input.
func (r *reader) open(ctx context.Context, from *io.SectionReader) input {
	raw := &layer{ctx: ctx, from: watched{io.NewSectionReader(from, 0, from.Size()), &r.failure}, failure: &r.failure, left: from.Size(), inData: true}
	in := input{raw: raw, text: bufio.NewReaderSize(raw, chunkSize)}
	head, _ := in.text.Peek(1024) // raw records a failure
	text := bytes.TrimLeft(textfile.TrimMark(head), blank)
	for _, kind := range []string{messageKind, signatureKind, clearKind} {
		if bytes.HasPrefix(text, []byte(armorStart+kind+"-----")) {
			_, _ = in.text.Discard(len(head) - len(text)) // they are buffered
			in.kind = kind
			return in
		}
	}
	if len(head) > 0 && startsMessage(head[0]) {
		in.kind = binaryKind
	}
	return in
}

// startsMessage reports whether a byte is the tag of a packet with which a message can start.
func startsMessage(tag byte) bool {
	number := tag & 0x3f
	if tag&0x40 == 0 {
		number >>= 2
	}
	return tag&0x80 != 0 && bytes.IndexByte([]byte{1, 2, 3, 4, 8, 9, 10, 11, 18, 20, 21}, number) >= 0
}

// readInput reads the packets of binary or armored input.
func (r *reader) readInput(ctx context.Context, in input) error {
	if in.kind == binaryKind {
		return r.readPackets(ctx, in.text)
	}
	in.raw.inData = false               // the headers count as overhead
	block, err := armor.Decode(in.text) // it reads no further than it parses, because text is buffered
	if err != nil {
		return err
	}
	in.raw.inData = true
	if err := r.readPackets(ctx, bufio.NewReaderSize(block.Body, chunkSize)); err != nil {
		return err
	}
	in.raw.inData = false
	rest, err := io.ReadAll(in.text)
	if rest = bytes.Trim(rest, blank); err == nil && len(rest) > 0 && string(rest) != "-----END PGP "+in.kind+"-----" {
		return trailingData()
	}
	return err
}

// writeArmored passes write a writer that adds armor of a kind, or to itself if armored is false.
func writeArmored(to io.Writer, kind string, armored bool, write func(io.Writer) error) error {
	if !armored {
		return write(to)
	}
	w, err := armor.EncodeWithChecksumOption(to, "PGP "+kind, nil, true) // GnuPG 2.2 needs the checksum
	if err != nil {
		return err
	}
	if err := write(w); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	_, err = io.WriteString(to, "\n")
	return err
}
