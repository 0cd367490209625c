package admin

import (
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/responseapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// API answers the admin API. Any number of goroutines may use it.
type API struct {
	cfg          Config
	router       *chi.Mux
	routes       []endpoint.Route
	env          *endpoint.Env
	counters     *counters
	auditReaders auditReaders
	responses    responseStore
	openapi      func() ([]byte, error)
}

// New checks cfg and returns the API; it reads nothing yet.
func New(cfg Config) (*API, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	a := &API{cfg: cfg, env: cfg.Env}
	var err error
	if a.counters, err = newCounters(cfg.Registerer); err != nil {
		return nil, fmt.Errorf("admin: register counters: %w", err)
	}
	a.routes = append(slices.Clone(cfg.Routes), endpoint.Handle(statusapi.OpenAPI, a.serveDocument), endpoint.Handle(responseapi.ShowResponse, a.showResponse))
	a.openapi = sync.OnceValues(func() ([]byte, error) { return document(a.routes) })
	a.router = chi.NewRouter()
	a.router.NotFound(a.notFound)
	a.router.MethodNotAllowed(a.methodNotAllowed)
	taken := map[string]bool{}
	for _, rt := range a.routes {
		if err := rt.Err(); err != nil {
			return nil, fmt.Errorf("admin: %w", err)
		}
		pattern := rt.Method + " " + rt.Path
		if taken[pattern] { // the router would silently use the later one
			return nil, fmt.Errorf("admin: operation %s: %s has two handlers", rt.ID, pattern)
		}
		taken[pattern] = true
		a.router.MethodFunc(rt.Method, fullPath(rt), a.serve(rt))
	}
	return a, nil
}

// ServeHTTP answers one request: correlation id, security headers, then the
// route. A panic ends the request with 500 and not the node.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	cid := r.Header.Get("X-Correlation-ID")
	if !validCID(cid) {
		cid = odb.NewID()
		r.Header.Set("X-Correlation-ID", cid)
	}
	h := w.Header()
	h.Set("X-Correlation-ID", cid)
	h.Set(release.Header, strconv.Itoa(int(release.Current)))
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	if a.cfg.Authorities != nil {
		h.Set(keyapi.AuthorityHeader, strings.Join(a.cfg.Authorities(), ","))
	}
	defer a.contain(w, r)
	a.router.ServeHTTP(w, r)
}

// contain, deferred, turns a panic into an answer and a line in the log.
func (a *API) contain(w http.ResponseWriter, r *http.Request) {
	p := recover()
	if p == nil {
		return
	}
	a.env.Log.ErrorContext(r.Context(), "request panicked", "cid", r.Header.Get("X-Correlation-ID"), "method", r.Method,
		"panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	writeProblem(w, r, endpoint.Reject(http.StatusInternalServerError, api.CodeInternal, internalDetail))
}

func (a *API) notFound(w http.ResponseWriter, r *http.Request) {
	writeProblem(w, r, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "%s; see %s/openapi.json for the available routes", api.TextUnknownPath, api.Prefix))
}

// methodNotAllowed tells which methods the address takes.
func (a *API) methodNotAllowed(w http.ResponseWriter, r *http.Request) {
	var allowed []string
	for _, rt := range a.routes {
		path := r.URL.RawPath
		if path == "" {
			path = r.URL.Path
		}
		if !slices.Contains(allowed, rt.Method) && a.router.Match(chi.NewRouteContext(), rt.Method, path) {
			allowed = append(allowed, rt.Method)
		}
	}
	slices.Sort(allowed)
	list := strings.Join(allowed, ", ")
	w.Header().Set("Allow", list)
	writeProblem(w, r, endpoint.Reject(http.StatusMethodNotAllowed, api.CodeMethod, "method not allowed; this path accepts %s", list))
}

// validCID reports whether a correlation id from outside may be kept.
func validCID(s string) bool {
	if len(s) < 8 || len(s) > 64 {
		return false
	}
	for _, r := range s {
		plain := r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		if !plain && r != '.' && r != '_' && r != '-' {
			return false
		}
	}
	return true
}
