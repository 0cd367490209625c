package backup

// Counter counts the bytes that pass beside it: of what is written by io.MultiWriter, of
// what is read by io.TeeReader.
type Counter struct {
	N    int64       // so far
	Tell func(int64) // hears each new N; nil: nobody does
}

// Write implements io.Writer.
func (c *Counter) Write(p []byte) (int, error) {
	c.N += int64(len(p))
	if c.Tell != nil {
		c.Tell(c.N)
	}
	return len(p), nil
}
