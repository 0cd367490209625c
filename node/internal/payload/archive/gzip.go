package archive

import (
	"compress/gzip"
	"errors"
	"io"
)

// OpenGzip returns the decompressed content of r, including concatenated members.
// The limits are checked while reading, because a gzip file has no reliable size field.
func OpenGzip(r io.Reader, limits Limits) (io.ReadCloser, error) {
	source := &countingReader{r: r}
	z, err := gzip.NewReader(source)
	if err != nil {
		return nil, explain(err, "the gzip file")
	}
	return &gzipReader{Reader: z, source: source, limits: limits.withDefaults()}, nil
}

type gzipReader struct {
	*gzip.Reader
	source   *countingReader
	limits   Limits
	expanded int64
}

func (g *gzipReader) Read(p []byte) (int, error) {
	n, err := g.Reader.Read(p)
	g.expanded += int64(n)
	if err := g.limits.checkExpansion(g.source.n, g.expanded); err != nil {
		return 0, err
	}
	if err != nil && !errors.Is(err, io.EOF) {
		err = explain(err, "the gzip file")
	}
	return n, err
}

type countingReader struct {
	r io.Reader
	n int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, markSource(err)
}
