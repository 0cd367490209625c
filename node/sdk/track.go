package sdk

// Track adds a business key, such as an order number, by which users can find the current message. Messages
// that are published afterwards inherit it. value is a string or a number; nil and "" are ignored. A key that
// exceeds the limits of package trace is dropped and reported with the message; that is not an error.
func (c *Ctx) Track(name string, value any) error {
	return c.Host("track", map[string]any{"name": name, "value": value}, nil)
}
