package http

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"slices"
)

const maxRedirects = 10

// redirect is a response that was followed.
type redirect struct {
	Status   int    `json:"status"`
	Location string `json:"location"`
	Method   string `json:"method"` // of the request that followed it
}

// clientFor returns the client for one attempt. Cookies always last through its redirects.
func (h *link) clientFor(p plan) *http.Client {
	client := &http.Client{Transport: h.transport, Jar: p.cookies, CheckRedirect: func(next *http.Request, via []*http.Request) error {
		return h.checkRedirect(p, next, via)
	}}
	if client.Jar == nil && h.spec.FollowRedirect {
		client.Jar = newJar()
	}
	return client
}

// newJar needs no public suffix list, because a connection has only one host.
func newJar() http.CookieJar {
	jar, _ := cookiejar.New(nil) // never fails
	return jar
}

// checkRedirect follows a redirect within the origin that the credentials are for, unless that would
// silently drop the request. Any other redirect is the response.
func (h *link) checkRedirect(p plan, next *http.Request, via []*http.Request) error {
	first, method, status := via[0].URL, via[len(via)-1].Method, next.Response.StatusCode
	// A 303, or a 302 after a POST, points to the result. Otherwise the resource has moved.
	toResult := status == http.StatusSeeOther || status == http.StatusFound && method == http.MethodPost
	switch {
	case !h.spec.FollowRedirect || next.URL.Scheme != first.Scheme || !sameHost(next.URL, first.Host):
		return http.ErrUseLastResponse
	case next.Method != method && (!toResult || p.keepMethod):
		return http.ErrUseLastResponse
	case len(via) > maxRedirects:
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}
	next.Host = via[0].Host
	return nil
}

// redirectsOf returns the redirects that led to r, and adds the cookies that they set to its header.
// A location often repeats the query, so the connection's credentials are hidden in it.
func (h *link) redirectsOf(r *http.Response) (all []redirect) {
	for request := r.Request; request.Response != nil; request = request.Response.Request {
		earlier := request.Response
		all = append(all, redirect{earlier.StatusCode, h.hidden.Clean(earlier.Header.Get("Location")), request.Method})
		if cookies := earlier.Header["Set-Cookie"]; len(cookies) > 0 {
			r.Header["Set-Cookie"] = slices.Concat(cookies, r.Header["Set-Cookie"])
		}
	}
	slices.Reverse(all)
	return all
}
