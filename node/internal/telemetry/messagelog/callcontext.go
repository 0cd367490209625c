package messagelog

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"time"

	"signalbox.internal/node/service"
)

// callContext is what a service can read besides its input. It is stored encrypted with the input.
type callContext struct {
	HTTP   *service.HTTPInfo `json:"http,omitempty"`
	Claims map[string]any    `json:"claims,omitempty"`
	Job    *service.Job      `json:"job,omitempty"`
	Meta   map[string]any    `json:"meta,omitempty"`
	Time   time.Time         `json:"time,omitzero"` // when the node received the message from its source

	External bool `json:"external,omitempty"` // see [service.Call.External]
}

// minContextLimit is the size in bytes that a stored [callContext] may always have. A larger max_content
// setting raises the limit.
const minContextLimit = 64 << 10

// credentialHeader matches the names of headers that are never stored. The channel has already removed
// the headers that security definitions use; this pattern covers credentials that a service checks
// itself.
var credentialHeader = regexp.MustCompile(`(?i)authori[sz]ation|cookie|token|secret|passw|credential|session|(api|access|private|auth)[-_]?key`)

// isCredentialHeader reports whether a header may hold a credential. Idempotency headers are exempt.
func isCredentialHeader(header string, _ []string) bool {
	return credentialHeader.MatchString(header) && !strings.Contains(strings.ToLower(header), "idempoten")
}

// captureContext stores the [callContext] of c in r, or flags in r.summary why it cannot be stored. The size
// limit in bytes is maxContent or [minContextLimit], whichever is larger.
func (r *record) captureContext(c *service.Call, maxContent int64) {
	cx := callContext{Job: c.Job, External: c.External}
	if c.User != nil {
		cx.Claims = c.User.Claims
	}
	if c.Message != nil && c.Message.Batch == nil { // without metadata, a stored batch is never resent as if it were the file
		cx.Meta, cx.Time = c.Message.Meta, c.Message.Time
	}
	named := []any{cx.Claims, cx.Meta}
	if c.HTTP != nil {
		info := *c.HTTP
		info.Header = maps.Clone(info.Header)
		maps.DeleteFunc(info.Header, isCredentialHeader)
		cx.HTTP, named = &info, append(named, info.Params, info.Query, info.Header, info.SOAP)
	}
	text, err := json.Marshal(cx)
	switch {
	case err != nil || int64(len(text)) > max(maxContent, minContextLimit) || service.HasBlob(text):
		r.summary.ContextLost = true
	case needsRedaction(named, r.redact):
		r.summary.Redacted = true
	case string(text) != "{}":
		r.context = text
	}
}

// needsRedaction reports whether values contain a field that must be redacted, or cannot be checked for
// such fields.
func needsRedaction(values []any, redactFields []string) bool {
	if len(redactFields) == 0 {
		return false
	}
	text, err := json.Marshal(values)
	_, changed := redacted(text, redactFields)
	return changed || err != nil
}

// redactPath hides the values of redacted path parameters in the stored path.
func (r *record) redactPath(c *service.Call) {
	if c.HTTP == nil || len(r.redact) == 0 {
		return
	}
	for name, value := range c.HTTP.Params {
		if value != "" && matchesName(name, r.redact) {
			r.summary.Path = strings.ReplaceAll(r.summary.Path, "/"+value, "/"+redactedText)
		}
	}
}

// contextOf decrypts the call context of a record. It returns the zero value if the call had none, and an
// error if the context could not be stored or cannot be decrypted.
func (l *Log) contextOf(r *record) (cx callContext, err error) {
	if r.summary.ContextLost {
		return cx, NotResendableError("its headers, query or metadata were too large to store, or it had attachments")
	}
	if r.summary.Context == "" {
		return cx, nil
	}
	return decodeContext(l.decrypt(r.summary.Context, r.cid, "context"))
}

// decodeContext parses the JSON of a decrypted call context. [Log.decrypt] returns empty text if the encryption
// key has been removed, so the error for any unparsable text gives that as the cause.
func decodeContext(text []byte) (cx callContext, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if d.Decode(&cx) != nil {
		return callContext{}, errors.New("its headers, query or metadata were encrypted with a key that has been removed")
	}
	if cx.HTTP != nil && cx.HTTP.Header == nil {
		cx.HTTP.Header = http.Header{}
	}
	return cx, nil
}
