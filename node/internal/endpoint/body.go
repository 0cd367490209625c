package endpoint

import (
	"errors"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// maxReason is the longest reason of a change, in characters.
const maxReason = 500

// Reason returns why a change is made: from the body, or from X-Change-Reason.
func (c *Call) Reason(fromBody string) (string, error) {
	text := fromBody
	if text == "" {
		decoded, err := url.QueryUnescape(c.Header.Get("X-Change-Reason"))
		if err != nil {
			return "", Reject(http.StatusBadRequest, api.CodeBadRequest, "X-Change-Reason is not percent-encoded")
		}
		text = decoded
	}
	text = strings.TrimSpace(strings.Map(Printable, text))
	if utf8.RuneCountInString(text) > maxReason {
		return "", Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the reason must be at most %d characters", maxReason)
	}
	return text, nil
}

// Printable turns line breaks and control characters into blanks.
func Printable(r rune) rune {
	if r < 0x20 || r == 0x7f || r == utf8.RuneError {
		return ' '
	}
	return r
}

// ReadBody reads the request's body: JSON, not larger than the route takes, in time.
func (c *Call) ReadBody() ([]byte, error) {
	media, _, err := mime.ParseMediaType(c.Header.Get("Content-Type"))
	if err != nil || media != "application/json" {
		return nil, Reject(http.StatusUnsupportedMediaType, api.CodeMediaType, "the request body must be application/json")
	}
	if c.ContentLength > c.Route.MaxBody {
		return nil, c.TooLarge()
	}
	rc := http.NewResponseController(c.Writer)
	_ = rc.SetReadDeadline(time.Now().Add(c.Route.Timeout)) // not every ResponseWriter supports deadlines
	text, err := io.ReadAll(http.MaxBytesReader(c.Writer, c.Body, c.Route.MaxBody))
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return nil, c.TooLarge()
	}
	if err != nil {
		return nil, Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body is truncated or took too long to arrive")
	}
	_ = rc.SetReadDeadline(time.Time{}) // else the deadline would end the handler
	if !utf8.Valid(text) {              // the decoder would put U+FFFD in the place of letters
		return nil, Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body is not valid UTF-8, which JSON requires")
	}
	return text, nil
}

// TooLarge rejects a body that exceeds the route's limit.
func (c *Call) TooLarge() error {
	// These routes allow for JSON escapes, so the limit on their content is the one to report.
	switch {
	case c.Route.TooLarge != "":
		return Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "%s", c.Route.TooLarge)
	case c.Param("kind") == "dictionary" && c.Route.MaxBody > odb.MaxDictionary:
		return Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "the dictionary is too large; the limit is %s", odb.Size(odb.MaxDictionary))
	}
	return Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "the request body exceeds %s", odb.Size(c.Route.MaxBody))
}
