package http

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"slices"

	"signalbox.internal/node/library/effect"
)

const maxRedirects = 10

// redirect is a response that was followed.
type redirect struct {
	Status   int    `json:"status"`
	Location string `json:"location"`
	Method   string `json:"method"` // of the request that followed it
}

// clientFor returns the client for one attempt. Cookies always last through its redirects.
func (h *link) clientFor(p plan, trace *attemptTrace) *http.Client {
	client := &http.Client{Transport: h.transport, Jar: p.cookies, CheckRedirect: func(next *http.Request, via []*http.Request) error {
		if next.Response.StatusCode == http.StatusSeeOther && via[len(via)-1].Method == p.method {
			trace.seeOther = true
		}
		return h.checkRedirect(p, next, via)
	}}
	if client.Jar == nil && h.spec.FollowRedirect {
		client.Jar = newJar()
	}
	return client
}

// newJar needs no public suffix list, because only the connection's own origin can set cookies.
func newJar() http.CookieJar {
	jar, _ := cookiejar.New(nil) // never fails
	return jar
}

// checkRedirect follows a redirect, unless that would silently drop the request or send it to a server that must not get
// it. Any other redirect is the response.
func (h *link) checkRedirect(p plan, next *http.Request, via []*http.Request) error {
	method, status := via[len(via)-1].Method, next.Response.StatusCode
	// A 303, or a 302 after a POST, points to the result. Otherwise the resource has moved.
	toResult := status == http.StatusSeeOther || status == http.StatusFound && method == http.MethodPost
	switch {
	case !h.spec.FollowRedirect || leftOrigin(next) && !h.mayLeaveOrigin(p, next):
		return http.ErrUseLastResponse
	case next.Method != method && (!toResult || p.keepMethod):
		return http.ErrUseLastResponse
	case effect.IsReadOnly(next.Context()) && !effect.RequestReads(next.Method, next.Header, next.URL.RawQuery, nil): // a body is the one that plan checked
		return http.ErrUseLastResponse
	case len(via) > maxRedirects:
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}
	next.Host = via[0].Host
	return nil
}

// mayLeaveOrigin reports whether a redirect to another origin sends no content and no credential, and retains encryption.
func (h *link) mayLeaveOrigin(p plan, next *http.Request) bool {
	location, from := next.URL.String(), next.Response.Request.URL
	retainsTLS := next.URL.Scheme == "https" || next.URL.Scheme == "http" && from.Scheme == "http"
	return p.onlyFetches && retainsTLS && h.hidden.Clean(location) == location
}

// redirectsOf returns the redirects that led to r, and adds the cookies that they set to its header.
// A location often repeats the query, so the connection's credentials are hidden in it. At another
// origin, its path and query can be credentials themselves.
func (h *link) redirectsOf(r *http.Response) (all []redirect) {
	for request := r.Request; request.Response != nil; request = request.Response.Request {
		earlier := request.Response
		location := h.hidden.Clean(earlier.Header.Get("Location"))
		if leftOrigin(request) {
			location = request.URL.Scheme + "://" + request.URL.Host
		}
		all = append(all, redirect{earlier.StatusCode, location, request.Method})
		if cookies := earlier.Header["Set-Cookie"]; len(cookies) > 0 {
			r.Header["Set-Cookie"] = slices.Concat(cookies, r.Header["Set-Cookie"])
		}
	}
	slices.Reverse(all)
	return all
}
