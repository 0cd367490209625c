package front

import (
	"bytes"
	"net/http"
	"strings"
)

const (
	maxChunkLine = 256 // including extensions, which are ignored
	// maxExtensionBytes limits the chunk extensions of one body.
	maxExtensionBytes = 16 << 10
)

// chunkState tracks the progress of decoding a chunked request body.
type chunkState struct {
	enabled        bool // the body uses chunked encoding
	started        bool // the first chunk size line has been read
	extensionBytes int  // total so far; see maxExtensionBytes
}

// nextChunk reads a chunk size line, and the trailers after the last chunk.
func (b *body) nextChunk() error {
	if b.chunks.started {
		if end, err := b.readLine(2); err != nil || end != "" { // the CR LF after the previous chunk
			return errOr(err, errChunk)
		}
	}
	b.chunks.started = true
	line, err := b.readLine(maxChunkLine)
	if err != nil {
		return errOr(err, errChunk)
	}
	size, extension, reqErr := parseChunkSizeLine(line)
	if b.chunks.extensionBytes += len(extension); reqErr != nil || b.chunks.extensionBytes > maxExtensionBytes {
		return errChunk
	}
	b.remaining = size
	if size == 0 {
		return b.readTrailers()
	}
	return nil
}

// errOr returns err if it is not nil, and reqErr otherwise.
func errOr(err error, reqErr *requestError) error {
	if err != nil {
		return err
	}
	return reqErr
}

// parseChunkSizeLine parses a chunk size line: a hexadecimal size and optional extensions.
func parseChunkSizeLine(line string) (size int64, extension string, reqErr *requestError) {
	digits := 0
	for ; digits < len(line); digits++ {
		value := strings.IndexByte("0123456789abcdef", line[digits]|0x20)
		if value < 0 || line[digits] < '0' {
			break
		}
		size = size<<4 | int64(value)
	}
	extension = line[digits:]
	extended := strings.HasPrefix(extension, ";") && allInClass(extension, classFieldValue)
	if digits == 0 || digits > 15 || extension != "" && !extended {
		return 0, "", errChunk
	}
	return size, extension, nil
}

// readLine reads a line of at most limit bytes and returns it without its CR LF.
func (b *body) readLine(limit int) (string, error) {
	c := b.exchange.c
	for {
		buffered := c.in.buffered()
		end := bytes.IndexByte(buffered, '\n')
		switch {
		case end > 0 && end < limit && buffered[end-1] == '\r':
			line := string(buffered[:end-1])
			c.in.r += end + 1
			return line, nil
		case end >= 0 || len(buffered) >= limit:
			return "", errChunk
		}
		if err := b.timedRead(func() error { return c.in.fill(c.net) }); err != nil {
			return "", bodyReadError(0, err)
		}
	}
}

// readTrailers reads the trailers into the request.
func (b *body) readTrailers() error {
	x := b.exchange
	limits, text := &x.c.srv.Limits, strings.Builder{}
	for {
		line, err := b.readLine(limits.maxHeaderBytes())
		if err != nil {
			return err
		}
		if line == "" {
			break
		}
		text.WriteString(line)
		text.WriteString("\r\n")
		if text.Len() > limits.maxHeaderBytes() {
			return errTrailer
		}
	}
	b.sawEOF = true
	if text.Len() == 0 {
		return nil
	}
	trailer := http.Header{}
	if reqErr := parseFields(text.String(), limits.maxHeaders(), trailer); reqErr != nil {
		b.sawEOF = false
		return errTrailer
	}
	for name, values := range trailer {
		if isForbiddenTrailer(name) {
			b.sawEOF = false
			return errTrailer
		}
		if x.req.Trailer == nil {
			x.req.Trailer = http.Header{}
		}
		x.req.Trailer[name] = values
	}
	return nil
}
