package endpoint

import "signalbox.internal/node/wire"

// Untyped returns a route whose handler parses the request itself.
func Untyped(r Route, handle func(*Call) (any, error)) Route {
	r.handle = handle
	return r
}

// PageLimit parses the query parameter limit.
func (c *Call) PageLimit() (wire.Limit, error) { return c.queryLimit("limit") }

// Decode reads the body of a call as a T.
func Decode[T any](c *Call) (T, error) {
	var in T
	text, err := c.ReadBody()
	if err != nil {
		return in, err
	}
	err = DecodeStrict(text, &in, c.ParseTime)
	c.Notes.DryRun = isDryRun(in)
	return in, err
}
