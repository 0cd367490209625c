package recordops

import (
	"bufio"
	"context"
	"errors"
	"io"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/service"
)

// sniffed is what the bytes of a download show about its character set, whatever its headers say.
type sniffed struct {
	Archive bool `json:"archive"`
	UTF8    bool `json:"utf8"` // it is valid UTF-8
}

// sniff reads a blob up to the first byte that is not valid UTF-8.
func (s *session) sniff(ctx context.Context, blob service.Blob) (any, error) {
	content, err := s.blobs.Open(blob)
	if err != nil {
		return nil, err
	}
	head, err := io.ReadAll(io.NewSectionReader(content, 0, 4096))
	if err != nil {
		return nil, err
	}
	valid, err := isUTF8(ctx, content)
	return sniffed{Archive: archive.Detect(head) != archive.None, UTF8: valid}, err
}

func isUTF8(ctx context.Context, content io.Reader) (bool, error) {
	const chunk = 64 << 10
	r := bufio.NewReaderSize(content, chunk)
	for ctx.Err() == nil {
		text, err := r.Peek(chunk)
		if errors.Is(err, io.EOF) {
			return utf8.Valid(text), nil
		}
		if err != nil {
			return false, err
		}
		end := chunk - 1 // the last character may continue in the next chunk
		for end > chunk-utf8.UTFMax && !utf8.RuneStart(text[end]) {
			end--
		}
		if !utf8.Valid(text[:end]) {
			return false, nil
		}
		_, _ = r.Discard(end) // it is buffered
	}
	return false, ctx.Err()
}
