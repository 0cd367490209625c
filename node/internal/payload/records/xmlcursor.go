package records

import (
	"cmp"
	"strings"

	"signalbox.internal/node/library/xmlmap"
)

// cursor passes the text of a window to an XML decoder. It can hide the content of an element from it, because package
// xmlmap reads that many times faster.
type cursor struct {
	window *window
	next   int64 // the offset of the decoder's next byte

	hiddenBytes int64
	hiddenLines int

	ahead     int    // the bytes from the start of an element that xmlmap gets, at least
	text      string // a copy of the window
	textStart int64
	fragments *xmlmap.Fragments // for the open elements and text; nil if there is none yet
}

func newCursor(w *window) *cursor {
	return &cursor{window: w, ahead: min(readSize, w.limit)}
}

// ReadByte implements [io.ByteReader].
func (c *cursor) ReadByte() (byte, error) {
	index := int(c.next - c.window.start)
	if index >= len(c.window.held) && !c.window.reach(index) {
		return 0, cmp.Or(c.window.err, errWindowFull)
	}
	c.next++
	return c.window.held[index], nil
}

// Read implements [io.Reader].
func (c *cursor) Read(p []byte) (n int, err error) {
	if len(p) == 0 {
		return 0, nil
	}
	if p[0], err = c.ReadByte(); err != nil {
		return 0, err
	}
	return 1, nil
}

// expect prepares for elements of a size.
func (c *cursor) expect(size int) { c.ahead = min(max(c.ahead, 2*size), c.window.limit) }

// forget is called when the open elements change.
func (c *cursor) forget() {
	c.fragments.Close()
	c.fragments = nil
}

// element maps the element at the start of the window, whose start tag the decoder has just read, and hides the rest of
// it. If raw is empty, the element is invalid or too long, and nothing is hidden.
func (c *cursor) element(open []element, options xmlmap.ParseOptions) (value any, raw string) {
	text := c.lookAhead()
	if c.fragments == nil {
		if c.fragments = xmlmap.NewFragments(startTags(open), options); c.fragments == nil {
			return nil, ""
		}
	}
	value, length := c.fragments.Next(c.window.held[:len(text)], text)
	if length == 0 {
		c.forget()
		return nil, ""
	}
	c.hide(text[:length])
	return value, text[:length]
}

// hide skips the rest of the element at the start of the window.
func (c *cursor) hide(raw string) {
	hidden := raw[c.next-c.window.start:]
	c.next, c.hiddenBytes = c.next+int64(len(hidden)), c.hiddenBytes+int64(len(hidden))
	c.hiddenLines += strings.Count(hidden, "\n")
}

// ignored is like [cursor.element] for an element that a function selects, but only searches for its end tag.
func (c *cursor) ignored(name string, ignore func(raw string) bool) (raw string) {
	text, tagLength := c.lookAhead(), int(c.next-c.window.start)
	if strings.HasSuffix(text[:tagLength], "/>") {
		return ""
	}
	content, rest, found := strings.Cut(text[tagLength:], "</"+name)
	if !found || !strings.HasPrefix(rest, ">") || mayHideEnd(content, name) {
		return ""
	}
	if raw = text[:len(text)-len(rest)+len(">")]; !ignore(raw) {
		return ""
	}
	c.hide(raw)
	return raw
}

// mayHideEnd reports whether an end tag after some content may belong to that, instead of the element around it.
func mayHideEnd(content, name string) bool {
	for {
		_, tag, found := strings.Cut(content, "<")
		if !found {
			return false
		}
		content = tag
		if section, isCDATA := strings.CutPrefix(tag, "![CDATA["); isCDATA {
			if _, content, found = strings.Cut(section, "]]>"); found {
				continue
			}
		}
		rest, hasName := strings.CutPrefix(tag, name)
		if strings.HasPrefix(tag, "!") || strings.HasPrefix(tag, "?") || hasName && strings.IndexAny(rest, "> \t\r\n") == 0 {
			return true
		}
	}
}

// lookAhead returns the start of the window, with at least what the decoder has read.
func (c *cursor) lookAhead() string {
	w := c.window
	end := c.textStart + int64(len(c.text))
	if isComplete := w.err != nil && end == w.start+int64(len(w.held)); !isComplete && end < max(w.start+int64(c.ahead), c.next) {
		w.reach(min(2*c.ahead, w.limit))
		c.text, c.textStart = string(w.held), w.start
		c.forget() // it would retain the earlier text
	}
	return c.text[w.start-c.textStart:]
}

func startTags(open []element) string {
	var tags strings.Builder
	for _, o := range open {
		tags.WriteString(o.tag)
	}
	return tags.String()
}
