package lb

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
)

// stickyCookie is the name of the cookie that pins a client to a node.
const stickyCookie = "signalbox_node"

// signCookies computes the cookie values that identify a backend, one HMAC per current key, so
// that clients cannot forge them.
func (b *Balancer) signCookies(be *Backend) {
	var values []string
	for _, key := range b.keys() {
		mac := hmac.New(sha256.New, key[:])
		_, _ = mac.Write([]byte("signalbox balancer cookie\x00" + be.id))
		values = append(values, base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:18]))
	}
	be.marks.Store(&values)
}

// pickByCookie returns the candidate that the client's cookie names, or nil.
func (b *Balancer) pickByCookie(candidates []candidate, r *http.Request) *Backend {
	for _, c := range r.CookiesNamed(stickyCookie) {
		for _, be := range candidates {
			for _, value := range *be.marks.Load() {
				if hmac.Equal([]byte(c.Value), []byte(value)) {
					return be.Backend
				}
			}
		}
	}
	return nil
}

// cookieFor returns the Set-Cookie value that pins the client to a backend.
func (b *Balancer) cookieFor(be *Backend, r *http.Request) string {
	c := http.Cookie{Name: stickyCookie, Value: (*be.marks.Load())[0], Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode}
	c.Secure = r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https"
	return c.String()
}
