package app

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/app/vault"
	"signalbox.internal/frontend/api"
	"signalbox.internal/frontend/page"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
)

// The limits of a call that is passed on. A window does not tell when its page has
// gone, so every call ends by itself.
const (
	maxUpload = 65 << 20 // the admin API takes 64 MiB
	callTime  = 15 * time.Minute
	longTime  = 2 * time.Hour // backup and moving the ODB
	maxBackup = 1 << 40       // of one that a node looks into
)

// confirmHeader carries the name of a protected cluster, percent-encoded.
const confirmHeader = "X-Confirm"

// dropped are request headers that end here: they are about this app and its page.
func dropped(name string) bool {
	switch name {
	case "Authorization", "Cookie", "Origin", "Referer", "X-Csrf-Token", "X-Confirm", "X-Real-Ip", "Forwarded", "Via", "User-Agent":
		return true
	}
	return strings.HasPrefix(name, "Sec-") || strings.HasPrefix(name, "X-Forwarded-") || strings.HasPrefix(name, "Proxy-")
}

// pass forwards a request to the cluster's admin API.
func (c *conn) pass(w http.ResponseWriter, r *http.Request, path string) error {
	if err := c.mayPass(r, path); err != nil {
		return err
	}
	token, err := c.tokenFor(r, path)
	if err != nil {
		return err
	}
	if err := c.checkRelease(r, path); err != nil {
		return err
	}
	limit, size := callTime, int64(maxUpload)
	switch {
	case path == "/events":
		limit = pollTime
	case streams(path), path == "/odb/check", path == "/odb/repair": // the last two read every replica
		limit = longTime
	case path == "/upgrade/cluster/binaries":
		limit, size = longTime, base.MaxBinary+1 // the node reports the limit
	case path == "/backup/inspect":
		limit, size = longTime, maxBackup
	}
	ctx, cancel := context.WithTimeout(r.Context(), limit)
	defer cancel()
	if err := c.enter(ctx); err != nil {
		return err
	}
	defer c.leave()
	limitBody(w, r, size)
	c.proxy(path, token).ServeHTTP(w, r.WithContext(ctx)) //nolint:contextcheck // check takes it from the request
	return nil
}

// mayPass holds a request to what the user saved of the cluster.
func (c *conn) mayPass(r *http.Request, path string) error {
	if page.Hidden(path) {
		return problem.Refuse(http.StatusForbidden, api.CodeNotHere, "this route is not proxied: use /api/clusters/%s/… to sign in, sign out or claim", c.id)
	}
	for part := range strings.SplitSeq(path, "/") {
		if clear, err := url.PathUnescape(part); err != nil || clear == "." || clear == ".." {
			return problem.Refuse(http.StatusBadRequest, adminapi.CodeBadRequest, "not an admin API path")
		}
	}
	c.mu.Lock()
	saved := c.saved
	c.mu.Unlock()
	if !saved.ReadOnly && !saved.Protected {
		return nil
	}
	what, err := effectOf(r.Method, path, func() ([]byte, error) { return peek(r) })
	switch {
	case err != nil:
		return err
	case what == reads:
		return nil
	case saved.ReadOnly:
		return problem.Refuse(http.StatusForbidden, api.CodeReadOnly, "the connection to %s is read-only; nothing was sent", saved.Name)
	case what == destructive && saved.Protected && !confirms(r.Header.Get(confirmHeader), saved.Name):
		return problem.Refuse(http.StatusPreconditionRequired, api.CodeConfirm, "%s is protected: confirm with its name in the %s header; nothing was sent", saved.Name, confirmHeader)
	}
	return nil
}

func confirms(header, name string) bool {
	given, err := url.PathUnescape(header)
	return err == nil && given == name
}

// peek reads a small body and puts it back.
func peek(r *http.Request) ([]byte, error) {
	if r.Body == nil {
		return nil, nil
	}
	text, err := io.ReadAll(io.LimitReader(r.Body, problem.MaxBody+1))
	if err != nil {
		return nil, problem.Refuse(http.StatusBadRequest, adminapi.CodeBadRequest, "the request body is truncated")
	}
	if len(text) > problem.MaxBody {
		return nil, problem.Refuse(http.StatusRequestEntityTooLarge, adminapi.CodeTooLarge, "the request body exceeds %d MiB", problem.MaxBody>>20)
	}
	r.Body = io.NopCloser(bytes.NewReader(text))
	return text, nil
}

// tokenFor returns the credential to add. Only health and the identity providers need none.
func (c *conn) tokenFor(r *http.Request, path string) (string, error) {
	ctx, cancel := context.WithTimeout(r.Context(), 2*vault.RingTime)
	defer cancel()
	token, err := c.token(ctx)
	if token != "" {
		c.renewIfDue(context.WithoutCancel(ctx), "") // other requests may be waiting for it
		token, err = c.token(ctx)
	}
	switch {
	case path == "/health", path == "/identity-providers":
		return token, nil
	case err != nil:
		return "", err
	case token == "":
		return "", problem.Refuse(http.StatusUnauthorized, api.CodeSignedOut, "not signed in to this cluster")
	}
	return token, nil
}

// proxy passes one request on with a credential.
func (c *conn) proxy(path, token string) *httputil.ReverseProxy {
	way := c.via()
	return &httputil.ReverseProxy{
		Transport:     way,
		FlushInterval: -1, // long polls and progress pass as they come
		ErrorLog:      slog.NewLogLogger(c.log.Handler(), slog.LevelDebug),
		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL = address(way.urls[0], path, p.In.URL.RawQuery)
			p.Out.Host = ""
			for name := range p.Out.Header {
				if dropped(name) {
					p.Out.Header.Del(name)
				}
			}
			p.Out.Header.Set("User-Agent", c.agent)
			if token != "" {
				p.Out.Header.Set("Authorization", "Bearer "+token)
			}
		},
		ModifyResponse: func(resp *http.Response) error {
			err := c.check(resp, token)
			if err == nil && !streams(path) {
				err = bufferResponse(resp)
			}
			if err == nil {
				c.log.Debug("request forwarded", "method", resp.Request.Method, "path", path, "status", resp.StatusCode)
			}
			return err
		},
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			problem.Write(w, c.passProblem(r, err))
		},
	}
}

// streams reports whether a route's response is forwarded as it arrives. Such a response marks its own end.
func streams(path string) bool {
	return path == "/backup" || path == "/odb/copy" || strings.HasPrefix(path, "/backups/") && strings.HasSuffix(path, ".sbx")
}

// address makes the URL of a route from its escaped path.
func address(base *url.URL, path, query string) *url.URL {
	u := &url.URL{Scheme: base.Scheme, Host: base.Host, RawQuery: query}
	u.RawPath = adminapi.Prefix + path
	u.Path, _ = url.PathUnescape(u.RawPath) // mayPass has checked it
	return u
}

// check looks at an answer before it goes back.
func (c *conn) check(resp *http.Response, token string) error {
	for _, name := range []string{"Set-Cookie", "Strict-Transport-Security", "Content-Security-Policy", "Alt-Svc", "Clear-Site-Data", "Location", "Refresh", "X-Content-Type-Options", "Referrer-Policy"} {
		resp.Header.Del(name)
	}
	if len(resp.Trailer) > 0 { // HTTP/1.1 has none beside a length
		resp.Header.Del("Content-Length")
		resp.ContentLength = -1
	}
	if resp.Header.Get("Cache-Control") == "" {
		resp.Header.Set("Cache-Control", "no-store")
	}
	if resp.StatusCode >= 300 && resp.StatusCode < 400 && resp.StatusCode != http.StatusNotModified {
		return errRedirect
	}
	if resp.StatusCode == http.StatusUnauthorized && token != "" {
		text, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
		_ = resp.Body.Close()
		if err != nil {
			return err
		}
		resp.Body = io.NopCloser(bytes.NewReader(text))
		var p adminapi.Problem
		if json.Unmarshal(text, &p) == nil {
			c.refused(context.WithoutCancel(resp.Request.Context()), token, p.Detail)
		}
	}
	return nil
}

var errRedirect = errors.New("the cluster responded with a redirect")

// passProblem says why a request could not be passed on.
func (c *conn) passProblem(r *http.Request, err error) *adminapi.Problem {
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return problem.Refuse(http.StatusRequestEntityTooLarge, adminapi.CodeTooLarge, "the request body exceeds %d MiB", maxUpload>>20)
	}
	if errors.Is(err, errRedirect) {
		return problem.Refuse(http.StatusBadGateway, api.CodeUnreachable, "the server responded with a redirect, so it is not a node; the redirect was not followed")
	}
	c.log.Debug("cannot forward request", "method", r.Method, "error", err)
	c.poke() // its health may have changed
	return problemOf(err)
}
