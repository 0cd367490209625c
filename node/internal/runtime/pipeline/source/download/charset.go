package download

import (
	"bufio"
	"context"
	"errors"
	"io"
	"regexp"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/service"
)

var (
	charsetParameter = regexp.MustCompile(`(?i);\s*charset="?([\w-]+)`)
	defaultLabel     = regexp.MustCompile(`(?i)^(binary|utf-?8)`)
	// otherUnicode matches the character sets whose text can be valid UTF-8 with another meaning.
	otherUnicode = regexp.MustCompile(`(?i)^(utf|ucs|iso-2022)`)
	westernLabel = regexp.MustCompile(`(?i)^(iso-8859-1|latin1|us-ascii)$`)
)

// labelOf returns the character set in a blob's type, unless that is the default.
func labelOf(blob service.Blob) string {
	for _, match := range charsetParameter.FindAllStringSubmatch(blob.Type, -1) {
		if !defaultLabel.MatchString(match[1]) {
			return match[1]
		}
	}
	return ""
}

// charsetOf returns the character set that applies, or "". Many servers declare their default for every response, so
// content that is valid UTF-8 overrules the label.
func charsetOf(run *pipeline.Run, blob service.Blob) (string, error) {
	label := labelOf(blob)
	if label == "" {
		return "", nil
	}
	content, err := run.Blobs.Open(blob)
	if err != nil {
		return "", err
	}
	head, err := io.ReadAll(io.NewSectionReader(content, 0, 4096))
	if err != nil || archive.Detect(head) != archive.None {
		return "", err
	}
	if !otherUnicode.MatchString(label) {
		if valid, err := isUTF8(run.Context, content); valid || err != nil {
			return "", err
		}
	}
	if westernLabel.MatchString(label) {
		return "windows-1252", nil
	}
	return label, nil
}

// isUTF8 reads up to the first byte that is not valid UTF-8.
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
