package access

import (
	"net/http"
	"net/url"
)

// SessionCookie carries the session of an API client that signs in directly. The prefix makes
// browsers insist on Secure, Path=/ and no Domain.
const SessionCookie = "__Host-signalbox"

// ConsoleCookie returns the name of the console's session cookie. Browsers share cookies between
// the ports of a host, so the name contains the port that the browser connects to. Otherwise
// clusters, or nodes, on one host would overwrite each other's sessions.
func ConsoleCookie(r *http.Request) string {
	if port := (&url.URL{Host: r.Host}).Port(); port != "" {
		return SessionCookie + "-" + port
	}
	return SessionCookie
}

// cookieName returns the name under which a response to r sets the session cookie.
func cookieName(r *http.Request) string {
	if IsOwnPage(r) {
		return ConsoleCookie(r)
	}
	return SessionCookie
}

// sessionCookie returns the session cookie of r. A console session also covers direct API requests.
func sessionCookie(r *http.Request) (*http.Cookie, error) {
	if cookie, err := r.Cookie(cookieName(r)); err == nil {
		return cookie, nil
	}
	return r.Cookie(ConsoleCookie(r))
}
