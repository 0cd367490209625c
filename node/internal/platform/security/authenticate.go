package security

import (
	"cmp"
	"crypto/subtle"
	"net/http"
	"strings"
)

// maxCredential is the longest Authorization value that is looked at, in bytes.
const maxCredential = 16 << 10

// Authenticate finds out who sends r. Any one of the named definitions opens. The
// error is a [*Refusal]: unknown or no credentials (401, with the challenges of
// the named definitions), good credentials of another definition or a token that
// lacks a claim (403), or credentials that cannot be judged now (503).
func (m *Manager) Authenticate(r *http.Request, names []string) (*Identity, error) {
	a := attempt{m: m, t: m.table.Load(), r: r}
	for _, name := range names { // no early exit: the time must not tell which one it was
		if c := a.t.byName[name]; c != nil && c.enabled {
			a.try(c)
		}
	}
	if a.found != nil {
		return a.found, nil
	}
	refusal := a.refuse(names)
	m.refused[refusal.reason].Add(1)
	return nil, refusal
}

// CredentialHeaders returns the canonical names of all request headers that carry
// credentials of any definition: what services must not see. Read only.
func (m *Manager) CredentialHeaders() []string { return m.table.Load().strip }

// attempt is what is found out about one request.
type attempt struct {
	m     *Manager
	t     *table
	r     *http.Request
	found *Identity

	hashed   *credential // the last definition for which a secret was hashed
	digest   digest
	digestOK bool

	given       bool   // a credential of an accepted type is there
	expired     bool   // a token was good but is over
	badToken    bool   // a token was there and not good
	hasAud      bool   // a token had an audience, and its definition lists none
	lacksClaim  string // the claim that a good token lacks
	unavailable string // code of what could not be judged
	rejection   string // the detail of the last verdict rejected
}

// try holds one definition against the request.
func (a *attempt) try(c *credential) {
	switch {
	case c.kind.digest != nil:
		if a.hash(c) && a.ready(c) && subtle.ConstantTimeCompare(c.digest[:], a.digest[:]) == 1 && a.found == nil {
			a.found = &c.identity
		}
	case c.kind.verify != nil && a.found == nil:
		if text, ok := c.kind.extract(c, a.r); ok && a.ready(c) {
			a.record(c.kind.verify(c, a.r, text))
		}
	}
}

// hash sets a.digest to that of the request's secret for c, and reports whether there is one.
// Consecutive definitions that read the same header share the result.
func (a *attempt) hash(c *credential) bool {
	if a.hashed == nil || !c.sameSource(a.hashed) {
		text, ok := c.kind.extract(c, a.r)
		if !ok {
			return false
		}
		a.hashed = c
		a.digest, a.digestOK = c.kind.digest(a.m, c, text)
	}
	return a.digestOK
}

// ready notes that the request has a credential for c, and reports whether c can check it.
func (a *attempt) ready(c *credential) bool {
	a.given = true
	if c.fault != "" {
		a.unavailable = cmp.Or(c.kind.unavailable, CodeNoCredentials)
	}
	return c.fault == ""
}

func (a *attempt) record(id *Identity, v verdict, detail string) {
	switch v {
	case tokenGood:
		a.found = id
	case tokenExpired:
		a.expired = true
	case tokenLacks:
		a.lacksClaim = detail
	case tokenNoKeys:
		a.unavailable = CodeNoKeys
	case tokenBad:
		a.badToken = true
	case tokenHasAud:
		a.badToken, a.hasAud = true, true
	case rejected:
		a.rejection = detail
	}
}

// authorization returns what follows scheme in the one Authorization header; false
// when it is of another scheme or there are several.
func authorization(r *http.Request, scheme string) (string, bool) {
	values := r.Header["Authorization"]
	if len(values) != 1 {
		return "", false
	}
	v := values[0]
	if len(v) > maxCredential || len(v) <= len(scheme) || v[len(scheme)] != ' ' || !strings.EqualFold(v[:len(scheme)], scheme) {
		return "", false
	}
	v = strings.Trim(v[len(scheme)+1:], " ")
	return v, v != ""
}

// refuse says why nothing opened.
func (a *attempt) refuse(names []string) *Refusal {
	if owner := a.owner(names); owner != "" {
		return forbidden(reasonOther, "the credentials are valid but do not grant access to this resource", "").by(owner)
	}
	switch {
	case a.lacksClaim != "":
		return forbidden(reasonClaims, "the token's "+a.lacksClaim+" claim is missing or lacks the required value", "insufficient_scope")
	case a.unavailable != "":
		return unavailable(a.unavailable)
	}
	r := &Refusal{Status: http.StatusUnauthorized, Code: CodeUnknown, reason: reasonUnknown, Detail: "invalid credentials"}
	switch {
	case a.expired:
		r.reason, r.Detail = reasonExpired, "the token has expired"
	case a.hasAud:
		r.reason, r.Detail = reasonToken, "the token has an aud claim, but the security definition lists no audience; set its audience to the value that names this API"
	case a.badToken:
		r.reason, r.Detail = reasonToken, "the token is invalid"
	case a.rejection != "":
		r.Detail = a.rejection
	case !a.given && a.t.onlyCertificates(names):
		r.reason, r.Detail = reasonNone, "a client certificate is required; connect over HTTPS"
	case !a.given:
		r.reason, r.Detail = reasonNone, "authentication is required"
	}
	r.Challenges = a.t.challenges(names, a.expired || a.badToken)
	return r
}

// maxOthers bounds how many other definitions a refused token is held against.
const maxOthers = 8

// owner finds a definition beyond names that the request's credentials are good for.
func (a *attempt) owner(names []string) string {
	for _, kind := range securityTypes {
		for _, c := range a.t.secrets {
			if c.kind == kind && a.hash(c) && a.t.owners[a.digest] != "" {
				return a.t.owners[a.digest]
			}
		}
		if kind.owner == nil {
			continue
		}
		if name := kind.owner(a.t, a.r, names); name != "" {
			return name
		}
	}
	return ""
}
