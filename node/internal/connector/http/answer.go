package http

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"

	"signalbox.internal/node/internal/mediatype"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textfile"
)

// errTooLarge marks an answer that passes the definition's limit.
var errTooLarge = errors.New("the response is too large")

// response is the answer to a [request], read whole and unpacked.
type response struct {
	Status int
	Header http.Header
	Body   []byte
	Blob   *service.Blob // the body instead of Body

	redirects []redirect // that led to it
	anonymous bool       // it is from another origin, which has received no credentials
	unframed  bool       // only the closed connection has marked the end of Blob
}

// ownStatus returns the status for the original request. Only 307 and 308 pass that on unchanged.
func (r response) ownStatus() int {
	for _, step := range r.redirects {
		if step.Status != http.StatusTemporaryRedirect && step.Status != http.StatusPermanentRedirect {
			return step.Status
		}
	}
	return r.Status
}

// read reads an answer up to the definition's limit; a larger one is an error.
// The limit counts after unpacking, so that a small answer cannot become a large one.
func (h *link) read(ctx context.Context, r *http.Response, into *service.Blobs) (response, error) {
	limit := int64(h.spec.MaxAnswer)
	answer := response{Status: r.StatusCode, Header: r.Header, redirects: h.redirectsOf(r), anonymous: leftOrigin(r.Request)}
	if r.ContentLength > limit && r.Request.Method != http.MethodHead {
		return answer, h.tooLarge()
	}
	if into != nil {
		retainGzipFile(r)
	}
	// A compressed body has its own end mark.
	answer.unframed = into != nil && r.ProtoMajor == 1 && r.ContentLength < 0 && len(r.TransferEncoding) == 0 && !r.Uncompressed && contentCoding(r.Header) == ""
	if err := decompress(r); err != nil {
		return answer, fmt.Errorf("the response cannot be decompressed: %w", err)
	}
	if into != nil {
		var err error
		if answer.Blob, err = spool(ctx, r, into, limit); errors.Is(err, errTooLarge) {
			err = h.tooLarge()
		}
		return answer, err
	}
	var b bytes.Buffer
	if n := r.ContentLength; n > 0 && n <= limit && r.Request.Method != http.MethodHead {
		b.Grow(int(min(n, 1<<20)) + bytes.MinRead)
	}
	_, err := b.ReadFrom(io.LimitReader(r.Body, limit+1))
	switch {
	case int64(b.Len()) > limit:
		return answer, h.tooLarge()
	case err != nil:
		return answer, fmt.Errorf("the response was interrupted: %w", err)
	}
	answer.Body = b.Bytes()
	return answer, nil
}

func (h *link) tooLarge() error {
	return fmt.Errorf("%w: more than %s (the connection's max_answer)", errTooLarge, h.spec.MaxAnswer)
}

// encode writes the answer as the result of http.request.
func (r response) encode(as string) []byte {
	b := strconv.AppendInt([]byte(`{"status":`), int64(r.Status), 10)
	b = append(b, `,"headers":{`...)
	for i, name := range slices.Sorted(maps.Keys(r.Header)) {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(ordered.AppendText(b, strings.ToLower(name)), ':')
		b = ordered.AppendText(b, r.headerText(name))
	}
	b = append(b, `},`...)
	if r.unframed {
		b = append(b, `"unframed":true,`...)
	}
	if len(r.redirects) > 0 {
		list, _ := json.Marshal(r.redirects) // strings and numbers always encode
		b = append(append(append(b, `"redirects":`...), list...), ',')
	}
	return append(r.appendBody(b, as), '}')
}

// headerText joins the values of a header. Cookies can contain commas, so each has its own line.
func (r response) headerText(name string) string {
	if name == "Set-Cookie" {
		return strings.Join(r.Header[name], "\n")
	}
	return strings.Join(r.Header[name], ", ")
}

// appendBody writes the body as json, text or base64, by its type unless as selects the form.
func (r response) appendBody(b []byte, as string) []byte {
	if r.Blob != nil {
		handle, _ := json.Marshal(r.Blob) // a Blob always encodes
		return append(append(b, `"blob":`...), handle...)
	}
	if as == asBase64 {
		return r.appendBase64(b)
	}
	kind, params := mediatype.Parse(r.Header.Get("Content-Type"))
	isJSON := kind == "application/json" || strings.HasSuffix(kind, "+json")
	if len(r.Body) == 0 {
		return append(b, `"text":""`...)
	}
	if (isJSON || kind == "") && as != asText {
		// Without a type, a body such as 123 is more likely text.
		if text, ok := jsonText(r.Body, params["charset"]); ok && (isJSON || text[0] == '{' || text[0] == '[') {
			return append(append(b, `"json":`...), text...)
		}
	}
	isXML := kind == "application/xml" || strings.HasSuffix(kind, "+xml")
	isText := isJSON || isXML || strings.HasPrefix(kind, "text/") || kind == "application/x-www-form-urlencoded"
	if isText || as == asText {
		if text, ok := decodeText(r.Body, params["charset"]); ok && contentCoding(r.Header) == "" {
			return ordered.AppendText(append(b, `"text":`...), text)
		}
	}
	return r.appendBase64(b)
}

// jsonText returns a body as UTF-8 and reports whether it is JSON. UTF-8 takes precedence over the
// label, because many servers declare their default character set for every response.
func jsonText(body []byte, label string) ([]byte, bool) {
	check := func(text []byte) ([]byte, bool) {
		text = textfile.TrimMark(bytes.TrimSpace(text))
		return text, utf8.Valid(text) && ordered.CheckDepth(text, ordered.MaxDepth) == nil && json.Valid(text)
	}
	if text, ok := check(body); ok {
		return text, true
	}
	decoded, ok := decodeText(body, label)
	if !ok {
		return nil, false
	}
	return check([]byte(decoded))
}

func (r response) appendBase64(b []byte) []byte {
	b = base64.StdEncoding.AppendEncode(append(b, `"base64":"`...), r.Body)
	return append(b, '"')
}

// decodeText reads text in its declared character set; false when it is none. The
// web's meaning of a label comes first: who says ISO-8859-1 mostly sends windows-1252.
func decodeText(body []byte, label string) (string, bool) {
	if label == "" || strings.EqualFold(label, "utf-8") {
		return string(body), utf8.Valid(body)
	}
	if set, err := htmlindex.Get(label); err == nil {
		text, err := textfile.ToUTF8(body, set)
		return string(text), err == nil
	}
	text, err := charset.UTF8(label, body)
	return string(text), err == nil
}

// reason returns what went wrong without the URL, whose query may hold secrets.
func reason(err error) string {
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	if strings.HasPrefix(err.Error(), "failed to parse Location header") { // net/http quotes it, and exports no type
		return "the server redirects to an invalid URL"
	}
	return err.Error()
}
