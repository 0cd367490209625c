package channel

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/odb"
)

// resourceMetadataPath precedes a channel's path in the URL of its protected resource metadata (RFC 9728).
const resourceMetadataPath = "/.well-known/oauth-protected-resource"

// mcpHeaders are the request headers that MCP clients in browsers send.
var mcpHeaders = []string{"Authorization", "Mcp-Protocol-Version", "Mcp-Method", "Mcp-Name"}

// serveMCP handles a request to a channel with body=mcp.
func (x *exchange) serveMCP(ctx context.Context, pathSegments []string) {
	request, p := x.admitMCP(ctx, pathSegments)
	if p != nil {
		x.fail(p)
		return
	}
	var response mcp.Response
	if request.IsBatch() {
		response = x.e.mcp.ServeBatch(&request, func(index int, message []byte) mcp.Response {
			return x.serveBatched(ctx, request.Caller, index, message)
		})
	} else {
		response = x.serveMessage(ctx, &request)
	}
	if response.ContentType != "" {
		x.w.Header()["Content-Type"] = []string{response.ContentType}
	}
	x.send(ctx, response.Status, response.Body)
	x.recordMCP(response)
}

// serveMessage responds to one JSON-RPC message.
func (x *exchange) serveMessage(ctx context.Context, request *mcp.Request) mcp.Response {
	blobs := x.call.Blobs
	x.call.Blobs = nil // the invoker then converts the blob of a reply to bytes
	defer func() { x.call.Blobs = blobs }()
	return x.e.mcp.Serve(ctx, request)
}

// recordMCP sets how a message is logged and counted.
func (x *exchange) recordMCP(response mcp.Response) {
	if response.Outcome == 0 {
		x.noted = nil // only tool calls and rejections are messages
		return
	}
	x.status = response.Outcome
	if response.Fault.Code != "" {
		x.m.count(response.Fault.Code)
		if x.noted != nil && x.noted.Fault.Code == "" {
			x.noted.Fault = response.Fault
		}
	}
}

// admitMCP authenticates a request, reads its body and prepares its call.
func (x *exchange) admitMCP(ctx context.Context, pathSegments []string) (r mcp.Request, p *problem.Doc) {
	if !x.allowsMCPOrigin() {
		return r, &problem.Doc{Status: http.StatusForbidden, Code: codeOrigin, Detail: "pages from this origin may not call the channel"}
	}
	if p := x.admit(ctx); p != nil {
		if p.Status == http.StatusUnauthorized || p.Status == http.StatusForbidden {
			x.completeChallenges()
		}
		return r, p
	}
	if r.Caller, p = x.caller(); p != nil {
		return r, p
	}
	x.describe(pathSegments)
	if r.Body, p = x.readBody(payload.Media{Kind: payload.JSON}); p != nil { //nolint:contextcheck // the request has it
		return r, p
	}
	x.identify()
	x.call.Exchange, x.call.Deadline = x.noted, x.start.Add(x.e.timeout)
	r.HTTP, r.Call = x.r, &x.call
	return r, nil
}

// allowsMCPOrigin protects against DNS rebinding, in which a foreign page has the origin of the request's own host.
// That origin is therefore trusted only for loopback.
func (x *exchange) allowsMCPOrigin() bool {
	origins := x.r.Header["Origin"]
	if origins == nil {
		return true
	}
	if x.e.cors != nil && x.e.cors.OriginAllowed(x.r) {
		return true
	}
	origin, err := url.Parse(origins[0])
	if err != nil || origin.Host != x.r.Host {
		return false
	}
	address, _ := netip.ParseAddr(origin.Hostname())
	return origin.Hostname() == "localhost" || address.IsLoopback()
}

// caller returns the stable identity of the authenticated user.
func (x *exchange) caller() (mcp.Caller, *problem.Doc) {
	if x.call.User == nil {
		return mcp.Caller{}, nil
	}
	definition, ok := x.m.routes.Load().snapshot.Get("security", x.user.Security)
	if !ok {
		return mcp.Caller{}, &problem.Doc{Status: http.StatusServiceUnavailable, Code: codeNoService, Detail: "the configuration is changing; try again"}
	}
	caller := mcp.Caller{Security: definition.ID}
	if x.securityType == "jwt" || x.securityType == "certificate" { // any other definition is one caller
		caller.Issuer, _ = x.user.Claims["iss"].(string)
		caller.Name, caller.Anonymous = x.user.Name, x.user.Name == ""
	}
	if x.securityType == "certificate" {
		caller.Subject, _ = x.user.Claims["subject"].(string)
	}
	return caller, nil
}

// tokenRules tell an MCP client how to obtain a token.
type tokenRules struct{ issuers, scopes []string }

// tokenRulesOf returns the rules of an MCP channel, and whether it accepts any tokens.
func (r *routes) tokenRulesOf(e *endpoint) (rules tokenRules, hasJWT bool) {
	for _, name := range e.spec.Security {
		s, ok := odb.Find[*odb.SecuritySpec](r.snapshot, "security", name)
		if !ok || s.Type != "jwt" || !s.Enabled {
			continue
		}
		hasJWT = true
		if s.Issuer != "" && !slices.Contains(rules.issuers, s.Issuer) {
			rules.issuers = append(rules.issuers, s.Issuer)
		}
		for _, scope := range []string{s.Claims["scope"], s.Claims["scp"]} {
			if odb.IsScope(scope) && !slices.Contains(rules.scopes, scope) {
				rules.scopes = append(rules.scopes, scope)
			}
		}
	}
	if len(e.spec.MCP.Scopes) > 0 {
		rules.scopes = e.spec.MCP.Scopes
	}
	return rules, hasJWT
}

// completeChallenges adds the URL of the metadata and the scopes to each Bearer challenge.
func (x *exchange) completeChallenges() {
	rules, hasJWT := x.m.routes.Load().tokenRulesOf(x.e)
	if !hasJWT {
		return
	}
	parameters := `, resource_metadata="` + publicURL(x.r, resourceMetadataPath+strings.TrimSuffix(x.r.URL.Path, "/")) + `"`
	if len(rules.scopes) > 0 {
		parameters += `, scope="` + strings.Join(rules.scopes, " ") + `"`
	}
	challenges := slices.Clone(x.w.Header()["Www-Authenticate"])
	for i, challenge := range challenges {
		if strings.HasPrefix(challenge, "Bearer ") {
			challenges[i] += parameters
			x.w.Header()["Www-Authenticate"] = challenges
		}
	}
}

// serveResourceMetadata responds and returns true if a request that matches no channel asks for the metadata of
// an MCP channel with jwt security.
func (m *Manager) serveResourceMetadata(w http.ResponseWriter, r *http.Request, routes *routes) bool {
	path, ok := strings.CutPrefix(r.URL.Path, resourceMetadataPath)
	if !ok || r.Method != http.MethodGet || path != "" && path[0] != '/' {
		return false
	}
	parts, ok := segments(nil, &url.URL{Path: cmp.Or(path, "/")})
	if !ok {
		return false
	}
	e := routes.root.find(parts, http.MethodPost)
	if e == nil || e.mcp == nil || len(e.allow) > 0 && !contains(e.allow, clientOf(r.RemoteAddr)) {
		return false
	}
	rules, hasJWT := routes.tokenRulesOf(e)
	if !hasJWT {
		return false
	}
	if e.cors != nil {
		w.Header().Set("Access-Control-Allow-Origin", "*") // the document is public
	}
	w.Header()["Content-Type"] = jsonType
	_ = json.NewEncoder(w).Encode(struct { // a client that disconnected needs no response
		Resource string   `json:"resource"`
		Issuers  []string `json:"authorization_servers,omitempty"`
		Scopes   []string `json:"scopes_supported,omitempty"`
		Methods  []string `json:"bearer_methods_supported"`
	}{publicURL(r, path), rules.issuers, rules.scopes, []string{"header"}})
	return true
}

// publicURL returns the URL under which the sender of r reaches a path.
func publicURL(r *http.Request, path string) string {
	u := url.URL{Scheme: "http", Host: r.Host, Path: path}
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
		u.Scheme = "https"
	}
	return u.String()
}

// toolProblems reports the listed services that an endpoint cannot offer.
func (e *endpoint) toolProblems() (problems []odb.Problem) {
	if e.mcp == nil {
		return nil
	}
	for _, f := range e.mcp.Faults() {
		problems = append(problems, odb.Problem{Kind: "channel", Name: e.name, Reason: f.Message})
	}
	return problems
}
