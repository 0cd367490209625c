package charset

import (
	"bytes"
	"regexp"
	"strings"
)

var declared = regexp.MustCompile(`^<\?xml[^>]*?\sencoding\s*=\s*["']([A-Za-z0-9._:-]{1,40})["']`)

// XML gives an XML document as UTF-8, by its byte order mark, else by the encoding of
// its declaration, else as UTF-8. A declared UTF-16 is not believed when the
// declaration itself is plain ASCII, as some tools write it. Codes are those of UTF8.
func XML(doc []byte) ([]byte, error) { return XMLOr("", doc) }

// XMLOr is XML with a fallback character set for a document that declares none, or that is not
// valid in the one that it declares.
func XMLOr(fallback string, doc []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(doc, []byte{0, '<'}):
		return UTF8("utf-16be", doc)
	case bytes.HasPrefix(doc, []byte{'<', 0}):
		return UTF8("utf-16le", doc)
	}
	if m := declared.FindSubmatch(doc[:min(len(doc), 200)]); m != nil && !strings.HasPrefix(strings.ToLower(string(m[1])), "utf-16") {
		if text, err := UTF8(string(m[1]), doc); err == nil || fallback == "" {
			return text, err
		}
	}
	return UTF8(fallback, doc)
}
