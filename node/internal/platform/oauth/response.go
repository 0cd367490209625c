package oauth

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/textfile"
)

const (
	// defaultLifetime applies to a token without a usable expires_in.
	defaultLifetime = 5 * time.Minute
	maxLifetime     = 365 * 24 * time.Hour
	maxResponse     = 1 << 20
)

// issued is a successful token response.
type issued struct {
	access, refresh string
	scope           string // empty if the provider does not state it
	lifetime        time.Duration
}

// rejectedError is an error response of the token endpoint. Its texts can echo credentials.
type rejectedError struct {
	status            int
	code, description string
}

// Error implements error.
func (e *rejectedError) Error() string {
	return fmt.Sprintf("the token endpoint responded with status %d %s %s", e.status, e.code, e.description)
}

// parseResponse reads a token response as JSON or as a form. It ignores the Content-Type, which
// providers often get wrong.
func parseResponse(status int, body []byte) (issued, error) {
	fields, readable := fieldsOf(bytes.TrimSpace(textfile.TrimMark(body)))
	token := issued{access: fields["access_token"], refresh: fields["refresh_token"], scope: fields["scope"], lifetime: defaultLifetime}
	switch {
	case status/100 != 2 || token.access == "" && fields["error"] != "":
		return issued{}, &rejectedError{status, fields["error"], cmp.Or(fields["error_description"], fields["message"])}
	case len(body) > maxResponse:
		return issued{}, errors.New("the response is larger than 1 MiB; check token_url")
	case !readable:
		return issued{}, fmt.Errorf("the response is neither a JSON object nor a form, but looks like %s; check token_url", http.DetectContentType(body))
	case token.access == "":
		return issued{}, errors.New("the response is missing access_token; check token_url")
	case strings.ContainsFunc(token.access, func(r rune) bool { return r < ' ' || r > '~' }):
		return issued{}, errors.New("the access token contains characters that a header cannot carry")
	}
	if seconds, err := strconv.ParseFloat(strings.TrimSpace(fields["expires_in"]), 64); err == nil && seconds >= 1 {
		token.lifetime = time.Duration(min(seconds, maxLifetime.Seconds())) * time.Second
	}
	return token, nil
}

// fieldsOf returns the strings and numbers of a JSON object, or the fields of a form.
func fieldsOf(body []byte) (fields map[string]string, readable bool) {
	fields = map[string]string{}
	var object map[string]json.RawMessage
	if json.Unmarshal(body, &object) == nil {
		for name, raw := range object {
			var text string
			var number json.Number
			if json.Unmarshal(raw, &text) != nil && json.Unmarshal(raw, &number) == nil {
				text = number.String()
			}
			fields[strings.ToLower(name)] = text
		}
		return fields, true
	}
	form, err := url.ParseQuery(string(body))
	if err != nil || !form.Has("access_token") && !form.Has("error") {
		return nil, false
	}
	for name := range form {
		fields[name] = form.Get(name)
	}
	return fields, true
}
