package xlsx

import (
	"bufio"
	"encoding/xml"
	"errors"
	"io"
	"strconv"
	"strings"
	"unicode/utf16"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

const (
	maxTokenBytes = 1 << 20  // one tag or text; a full cell needs at most 330 kB
	maxItemBytes  = 32 << 20 // the XML of one row, one shared string or one metadata part
)

// part reads the XML tokens of one entry in bounded memory. It uses RawToken, which does
// not check nesting, so callers detect truncation by waiting for their end tag.
type part struct {
	name    string
	content io.ReadCloser
	in      *bufio.Reader
	decoder *xml.Decoder

	offset, tokenEnd, itemEnd int64
	readErr                   error

	scanner    plainScanner
	copy       string // of the buffer of in, up to the offset copyEnd
	copyEnd    int64
	plainBytes int64    // that the decoder has not seen
	emptyTag   xml.Name // the end tag that the scanner's last tag implies

	last           [2]byte // that the decoder has read
	decoderIsAhead bool    // it has the start of the next token, or an implied end tag
}

func openPart(entry archive.Entry) (*part, error) {
	content, err := entry.Open()
	if err != nil {
		return nil, entryError(err)
	}
	text, err := textfile.NewReader(content, textfile.UTF8)
	if err != nil {
		_ = content.Close() // reading has already failed
		return nil, entryError(err)
	}
	p := &part{name: entry.Name, content: content, itemEnd: maxItemBytes}
	p.in = bufio.NewReaderSize(text, 32<<10)
	p.decoder = xml.NewDecoder(p)
	// The format allows UTF-8 and UTF-16, and the latter is already decoded.
	p.decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	return p, nil
}

// Read is required by xml.NewDecoder, which then uses only ReadByte.
func (p *part) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// ReadByte enforces the limits on tokens and items.
func (p *part) ReadByte() (b byte, err error) {
	if p.offset++; p.offset > p.tokenEnd {
		err = fault.New(fault.Limit, "%s in the workbook has a value of more than %d bytes, or a row or section of more than %d bytes",
			fault.Quote(p.name), maxTokenBytes, maxItemBytes)
	} else if b, err = p.in.ReadByte(); err == nil || errors.Is(err, io.EOF) {
		p.last = [2]byte{p.last[1], b}
		return b, err
	}
	p.readErr = entryError(err)
	return 0, err
}

// startItem grants another maxItemBytes.
func (p *part) startItem() { p.itemEnd = p.offset + maxItemBytes }

// token returns the next token. The end of the entry is an error.
func (p *part) token() (token, error) {
	if name := p.emptyTag; name.Local != "" {
		p.emptyTag = xml.Name{}
		return token{kind: endTag, Name: name}, nil
	}
	p.tokenEnd = min(p.offset+maxTokenBytes, p.itemEnd)
	if t, ok := p.plainToken(); ok {
		return t, nil
	}
	t, err := p.decoder.RawToken()
	switch {
	case p.readErr != nil:
		return token{}, p.readErr
	case errors.Is(err, io.EOF):
		return token{}, damaged("%s is incomplete", fault.Quote(p.name))
	case err != nil:
		return token{}, damaged("%s is not valid XML near byte %d", fault.Quote(p.name), p.offset)
	}
	_, isStart := t.(xml.StartElement)
	p.decoderIsAhead = isStart && p.last[0] == '/' || p.decoder.InputOffset() != p.offset-p.plainBytes
	return tokenOf(t), nil
}

// plainToken reads a token without the decoder, if it is plain and in the buffer.
func (p *part) plainToken() (_ token, ok bool) {
	if p.decoderIsAhead {
		return token{}, false
	}
	buffered := p.in.Buffered()
	if p.offset >= p.copyEnd {
		data, _ := p.in.Peek(buffered) //nolint:errcheck // it reads nothing
		p.copy, p.copyEnd = string(data), p.offset+int64(buffered)
	}
	text := p.copy[len(p.copy)-int(p.copyEnd-p.offset):]
	t, length := p.scanner.scan(text)
	if length == 0 || p.offset+int64(length) >= p.tokenEnd {
		return token{}, false
	}
	if t.kind == startTag && text[length-2] == '/' {
		p.emptyTag = t.Name
	}
	_, _ = p.in.Discard(length) // it is buffered
	p.offset, p.plainBytes = p.offset+int64(length), p.plainBytes+int64(length)
	return t, true
}

// child returns the next start tag at any depth, or false at the end tag of parent.
func (p *part) child(parent string) (xml.StartElement, bool, error) {
	for {
		t, err := p.token()
		if err != nil || t.kind == endTag && t.Name.Local == parent {
			return xml.StartElement{}, false, err
		}
		if t.kind == startTag {
			return t.StartElement, true, nil
		}
	}
}

// each calls visit for every start tag before the end tag of parent.
func (p *part) each(parent string, visit func(xml.StartElement) error) error {
	for {
		element, ok, err := p.child(parent)
		if !ok {
			return err
		}
		if err := visit(element); err != nil {
			return err
		}
	}
}

// appendText appends the text up to the next end tag.
func (p *part) appendText(text []byte) ([]byte, error) {
	for {
		t, err := p.token()
		if err != nil {
			return nil, err
		}
		if t.kind == endTag {
			return text, nil
		}
		if text = append(text, t.text...); len(text) > maxTokenBytes {
			return nil, fault.New(fault.Limit, "the workbook has a cell of more than %d bytes", maxTokenBytes)
		}
	}
}

// appendRichText appends the runs of a string element, without its phonetic hints.
func (p *part) appendRichText(text []byte, parent string) ([]byte, error) {
	err := p.each(parent, func(e xml.StartElement) (err error) {
		switch e.Name.Local {
		case "t":
			text, err = p.appendText(text)
		case "rPh":
			err = p.each("rPh", func(xml.StartElement) error { return nil })
		}
		return err
	})
	return text, err
}

// verify reads the rest of the entry, so that its checksum is checked.
func (p *part) verify() error {
	_, err := io.Copy(io.Discard, p.in)
	return entryError(err)
}

// entryError reports a damaged zip entry as a damaged workbook.
func entryError(err error) error {
	if e, ok := errors.AsType[*fault.Error](err); ok && e.Code == archive.CodeInvalid {
		return fault.New(CodeInvalid, "cannot read the workbook: %s", e.Message)
	}
	return err
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name && a.Name.Space != "xmlns" {
			return a.Value
		}
	}
	return ""
}

// unescape decodes _xHHHH_, the format's escape for characters that XML does not allow.
func unescape(text string) string {
	const width = len("_x0000_")
	if !strings.Contains(text, "_x") {
		return text
	}
	var out strings.Builder
	var units []uint16
	for text != "" {
		if len(text) >= width && text[:2] == "_x" && text[width-1] == '_' {
			if unit, err := strconv.ParseUint(text[2:width-1], 16, 16); err == nil {
				units, text = append(units, uint16(unit)), text[width:]
				continue
			}
		}
		out.WriteString(string(utf16.Decode(units)))
		out.WriteByte(text[0])
		units, text = units[:0], text[1:]
	}
	return out.String() + string(utf16.Decode(units))
}
