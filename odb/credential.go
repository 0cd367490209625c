package odb

import (
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"strings"
)

// Maps of texts whose field has the tag `credentials` hold plain texts and secrets
// side by side. Which is which: a value is a secret when its name says so, when it
// is what the header Authorization has, or when the user marks it by "secret:"
// before it. A secret stands there as its reference, "sealed:…", or "env:NAME",
// "file:PATH" and "cred:NAME" under a name that says so, else with the mark before.

// secretMark marks a secret under a name that does not say so.
const secretMark = "secret:"

// secretNames finds the names, in lower case, of what opens a door. It is also
// in the schema, so it keeps to what all dialects of regular expressions know.
const secretNames = `authori[sz]ation|authenti|auth([^o]|$)|token|secret|passw|passphrase|pwd|cookie|session|credential|signature|bearer|key$|` +
	`(^|[^a-z])(key|sig|sign|pass|pin|sas|jwt|hmac|otp)([^a-z]|$)|^(code|appid)$`

var (
	secretName      = regexp.MustCompile(secretNames)
	credentialValue = regexp.MustCompile(`^(?i:bearer|basic|digest) +[A-Za-z0-9._~+/=-]{8,}$`)
)

// IsCredential reports whether a header or a query parameter of this name is kept like a secret.
func IsCredential(name string) bool { return secretName.MatchString(strings.ToLower(name)) }

// credentialAt returns the secret that a map has under a name; false for a plain text.
func credentialAt(name, value string) (Secret, bool) {
	known := IsCredential(name)
	text, marked := strings.CutPrefix(value, secretMark)
	switch {
	case value == "" || text == "":
		return Secret{}, false
	case strings.HasPrefix(text, "sealed:"):
		return SecretRef(text), true
	case !known && !marked && !credentialValue.MatchString(value):
		return Secret{}, false
	case checkSecretRef(text) == nil:
		return SecretRef(text), true
	}
	return ClearSecret(text), true
}

// credentialText writes a secret as credentialAt reads it.
func credentialText(name string, s Secret) string {
	text := s.ref + s.clear
	if strings.HasPrefix(text, "sealed:") || IsCredential(name) {
		return text
	}
	return secretMark + text
}

// eachCredential visits the secrets of a map. Specs are shared: only when one was
// replaced there is a new map.
func eachCredential(v reflect.Value, at string, visit func(pointer string, s *Secret) error) error {
	values, _ := reflect.TypeAssert[map[string]string](v)
	changed := map[string]string{}
	for _, name := range sortedKeys(values) {
		s, ok := credentialAt(name, values[name])
		if !ok {
			continue
		}
		before := s
		if err := visit(at+"/"+escapePointer(name), &s); err != nil {
			return err
		}
		if s != before {
			changed[name] = credentialText(name, s)
		}
	}
	if len(changed) > 0 {
		fresh := maps.Clone(values)
		maps.Copy(fresh, changed)
		v.Set(reflect.ValueOf(fresh))
	}
	return nil
}

// clearCredential reports whether a map has a secret that nobody sealed.
func clearCredential(values map[string]string) bool {
	for name, value := range values {
		if s, _ := credentialAt(name, value); s.clear != "" {
			return true
		}
	}
	return false
}

// Open returns headers and query parameters with their secrets opened by open, which
// gets the place of each, and the texts of those secrets.
func (s *OutgoingSpec) Open(open func(pointer string, secret Secret) (string, error)) (headers, query map[string]string, secrets []string, err error) {
	headers, hidden, err := openCredentials("/headers", s.Headers, open)
	if err != nil {
		return nil, nil, nil, err
	}
	query, secrets, err = openCredentials("/query", s.Query, open)
	return headers, query, append(hidden, secrets...), err
}

// Open returns the headers for the collector with their secrets opened by open, which gets
// the place of each.
func (r *TraceRules) Open(open func(pointer string, secret Secret) (string, error)) (map[string]string, error) {
	headers, _, err := openCredentials("/traces/headers", r.Headers, open)
	return headers, err
}

// openCredentials returns a map, which is at a place of its spec, with its secrets opened,
// and the texts of those.
func openCredentials(at string, values map[string]string, open func(pointer string, secret Secret) (string, error)) (out map[string]string, secrets []string, err error) {
	out = make(map[string]string, len(values))
	for _, name := range sortedKeys(values) {
		out[name] = values[name]
		if secret, ok := credentialAt(name, values[name]); ok {
			if out[name], err = open(at+"/"+escapePointer(name), secret); err != nil {
				return nil, nil, err
			}
			secrets = append(secrets, out[name])
		}
	}
	return out, secrets, nil
}

// tidy takes private keys out of the client certificate, which everybody may read, and
// moves credentials from the URL's own query into Query: there they are sealed.
func (s *OutgoingSpec) tidy() {
	s.TLS.tidy()
	if s.Type == "smtp" && s.SMTP.ConfirmTimeout == 0 {
		s.SMTP.ConfirmTimeout = defaultConfirmTimeout
	}
	base, query, ok := strings.Cut(s.URL, "?")
	if !ok || strings.Contains(query, "#") {
		return
	}
	var kept []string
	moved := maps.Clone(s.Query)
	if moved == nil {
		moved = map[string]string{}
	}
	for part := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(part, "=")
		name, badName := url.QueryUnescape(name)
		value, badValue := url.QueryUnescape(value)
		_, secret := credentialAt(name, value)
		_, over := s.Query[name] // what the URL says does not count then
		_, twice := moved[name]
		switch {
		case !secret || badName != nil || badValue != nil:
			kept = append(kept, part)
		case twice && !over:
			return // a list; there is no place for one in query
		case !over:
			moved[name] = value
		}
	}
	if s.Query, s.URL = moved, base; len(kept) > 0 {
		s.URL += "?" + strings.Join(kept, "&")
	}
}
