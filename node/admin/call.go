package admin

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/responseapi"
	"signalbox.internal/odb"
)

// serve wraps a route's handler with everything that every route needs.
func (a *API) serve(rt endpoint.Route) http.HandlerFunc {
	keyed := acceptsKey(rt)
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), rt.Timeout)
		defer cancel()
		c := &endpoint.Call{Request: r.WithContext(ctx), Writer: w, Route: rt, Env: a.env, Server: server{a}, Source: sourceOf(r)}
		// A recorder or an old server may not know deadlines; the context holds anyway.
		rc := http.NewResponseController(w)
		_ = rc.SetWriteDeadline(time.Now().Add(rt.Timeout + time.Minute))
		defer func() { _ = rc.SetWriteDeadline(time.Time{}) }() // the connection may be used by others next
		if keyed && r.Header.Get(responseapi.KeyHeader) != "" {
			recording := &recorder{ResponseWriter: w}
			c.Writer = recording
			defer a.storeResponse(c, recording) //nolint:contextcheck // a call carries its request's context
		}
		answered := false
		defer func() {
			if !answered { // it panics
				a.record(c, errPanicked)
			}
		}()
		a.counters.request(rt, a.finish(c)) //nolint:contextcheck // a call carries its request's context
		answered = true
	}
}

// finish answers the call, well or with a problem, and returns the status.
func (a *API) finish(c *endpoint.Call) int {
	value, err := a.answer(c)
	a.record(c, err)
	if err == nil {
		a.cfg.Access.AnnounceChange(c)
		err = a.reply(c, value)
	}
	if err != nil {
		return a.fail(c, err)
	}
	return c.Status
}

// answer admits the call and runs its handler.
func (a *API) answer(c *endpoint.Call) (any, error) {
	c.Status = c.Route.Status
	if err := a.admit(c); err != nil {
		return nil, err
	}
	if w, ok := c.Writer.(*recorder); ok {
		return a.runOnce(c, w)
	}
	return c.Run()
}

// reply writes a good answer.
func (a *API) reply(c *endpoint.Call, value any) error {
	if c.Streaming {
		return nil
	}
	if c.Response != nil {
		value = *c.Response
	}
	switch v := value.(type) {
	case nil, wire.None:
		c.Writer.WriteHeader(http.StatusNoContent)
	case wire.Raw:
		write(c.Writer, c.Status, v.ContentType, v.Body)
	default:
		body, err := endpoint.Marshal(v)
		if err != nil {
			return err
		}
		write(c.Writer, c.Status, "application/json", body)
	}
	return nil
}

var errPanicked = errors.New("the request panicked")

// fail writes the problem of err, logs what belongs into the log, and returns the status.
func (a *API) fail(c *endpoint.Call, err error) int {
	p := problemOf(err)
	access.ExplainOutage(c, err, p)
	a.addQuorumAdvice(err, p)
	if p.Detail == internalDetail && c.Caller.Role == odb.Admin && a.cfg.LogPlace != "" {
		p = endpoint.Reject(p.Status, p.Code, "%s; the log of %s is %s", internalDetail, a.env.Node, a.cfg.LogPlace)
	}
	refused := p.Status == http.StatusUnauthorized || p.Status == http.StatusForbidden || p.Status == http.StatusTooManyRequests
	switch {
	case p.Service != "": // the invoker has logged it
	case refused:
		a.env.Log.Log(c.Context(), a.refusalLevel(c), "request rejected", "cid", c.CID(), "method", c.Route.Method, "route", fullPath(c.Route),
			"account", c.Caller.Account, "addr", c.Addr(), "status", p.Status, "reason", p.Detail)
	case knownAway(err): // the node has logged it, once
	case p.Status >= http.StatusInternalServerError:
		a.env.Log.ErrorContext(c.Context(), "request failed", "cid", c.CID(), "method", c.Route.Method, "route", fullPath(c.Route),
			"account", c.Caller.Account, "status", p.Status, "error", err.Error())
	}
	if c.Streaming {
		c.Writer.Header().Set(backupapi.BackupFailed, p.Detail)
		return p.Status
	}
	writeProblem(c.Writer, c.Request, p)
	return p.Status
}

// refusalLevel keeps strangers from filling the log: who presents nothing, or
// has been told to wait, is counted and worth no line.
func (a *API) refusalLevel(c *endpoint.Call) slog.Level {
	anonymous := c.Caller.Account == ""
	empty := c.Route.Role != "" && c.Header.Get("Authorization") == "" && c.Header.Get("Cookie") == ""
	if anonymous && (empty || a.cfg.Access.Throttled(c)) {
		return slog.LevelDebug
	}
	return slog.LevelWarn
}

// sourceOf names the kind of client for the change log and the audit log.
func sourceOf(r *http.Request) string {
	if access.IsOwnPage(r) {
		return "browser"
	}
	for _, program := range []string{"cli", "desktop"} {
		if strings.HasPrefix(r.UserAgent(), "signalbox-"+program) {
			return program
		}
	}
	return "api"
}

// fullPath returns the pattern that the router matches. Prometheus expects the metrics at the root.
func fullPath(rt endpoint.Route) string {
	if rt.Path == "/metrics" {
		return rt.Path
	}
	return api.Prefix + rt.Path
}

// server implements [endpoint.Server].
type server struct{ a *API }

func (server) Problem(err error) *api.Problem { return problemOf(err) }

func (s server) Admit(c *endpoint.Call) error { return s.a.admit(c) }

func (s server) CountDenied(reason string) { s.a.counters.refused(reason) }

func (s server) AuditEntry(c *endpoint.Call) (write func()) {
	entry := s.a.entry(c, http.StatusOK, nil)
	return func() { s.a.cfg.Audit.Write(entry) }
}
