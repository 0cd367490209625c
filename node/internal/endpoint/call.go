package endpoint

import (
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Call is one request to one route. It belongs to the goroutine that handles it.
type Call struct {
	*http.Request
	Writer http.ResponseWriter // for headers, and for the body after [Call.BeginStream]
	Route  Route
	Env    *Env
	Server Server

	Caller Caller
	Source string // the kind of client: api, cli, desktop or browser
	Status int    // of a success; initially the route's
	Notes  Notes

	// Streaming is set once the response has begun. A later error is reported in its trailer.
	Streaming bool
	// Response, if set, is sent instead of the handler's result.
	Response *wire.Raw
}

// Server is what node/admin does for handlers.
type Server interface {
	// Problem returns the response for an error. Its detail is safe to show to the caller.
	Problem(err error) *api.Problem
	// AuditEntry describes the call as it is now, as a success. The result writes that entry in addition
	// to the call's own, and can run in another goroutine.
	AuditEntry(c *Call) (write func())
	// CountDenied counts a request that a handler rejects for access control, in signalbox_admin_refused_total.
	CountDenied(reason string)
	// Admit authenticates the caller again and checks its role, in case its access has ended since the request began.
	Admit(c *Call) error
}

// Caller is the authenticated sender of a request.
type Caller struct {
	Account  string
	Role     odb.Role
	Token    string    // the token's ID; empty for the node's own token and for sessions
	Expires  time.Time // zero if the credential does not expire
	Issued   time.Time // when the token was created
	Local    bool      // the node's own token was presented
	Session  Session   // nil unless a cookie or an outage token was presented
	Provider string    // the identity provider of an external account
}

// Session is a browser session.
type Session interface {
	// TokenID returns the ID of the token row by which any node can revoke it, if it has one.
	TokenID() string
}

// CredentialID returns the ID of the token row that the caller's access depends on, if any.
func (c Caller) CredentialID() string {
	if c.Token == "" && c.Session != nil {
		return c.Session.TokenID()
	}
	return c.Token
}

// CID returns the request's correlation ID.
func (c *Call) CID() string { return c.Header.Get("X-Correlation-ID") }

// Param returns a decoded path parameter. Handlers get it in their input; checks that several
// routes share use this method.
func (c *Call) Param(name string) string {
	v := chi.URLParam(c.Request, name)
	if c.URL.RawPath == "" {
		return v
	}
	if decoded, err := url.PathUnescape(v); err == nil {
		return decoded
	}
	return v
}

// Addr returns the caller's address without the port.
func (c *Call) Addr() string {
	host, _, err := net.SplitHostPort(c.RemoteAddr)
	if err != nil {
		return c.RemoteAddr
	}
	return host
}

// Actor returns the caller as the change log records it.
func (c *Call) Actor() odb.Actor {
	actor := odb.Actor{Name: c.Caller.Account, Source: c.Source, Addr: c.Addr()}
	if c.Caller.Local {
		actor.Addr = ""
	}
	return actor
}

// BeginStream prepares a response that the handler writes to Writer itself. It returns false if
// the response has already begun.
func (c *Call) BeginStream() bool {
	if c.Streaming {
		return false
	}
	c.Streaming = true
	c.Writer.Header().Set("Content-Type", c.Route.Media)
	return true
}

// Content returns the caller's permission to read message content.
func (c *Call) Content() content.Permission { return content.For(c.Caller.Role, c.readRole()) }

// MayReadContent rejects a caller whose role does not permit reading message content.
func (c *Call) MayReadContent() error {
	if !c.Content().Granted() {
		return Reject(http.StatusForbidden, api.CodeForbidden, "message content requires the role %s; %s has the role %s", c.readRole(), c.Caller.Account, c.Caller.Role)
	}
	return nil
}

func (c *Call) readRole() odb.Role {
	snap := c.Env.Running()
	if snap == nil {
		return odb.Admin // until the configuration is known
	}
	return odb.Role(odb.MonitoringOf(snap).Messages.ReadRole)
}

// SeesServiceErrors reports whether the caller may list the message log, which has the same errors.
func (c *Call) SeesServiceErrors() bool { return c.Caller.Role.Includes(odb.Support) }
