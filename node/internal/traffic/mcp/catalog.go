package mcp

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const serverName = "Signalbox"

// catalog holds the tools of a channel for one set of service versions. It never changes.
type catalog struct {
	running infos
	byName  map[string]*Tool
	faults  odb.Faults
	handler func() http.Handler // the SDK's, which is built on first use
}

// infos is a fixed set of services.
type infos map[string]service.Info

// Get implements [Services].
func (all infos) Get(name string) (service.Info, bool) {
	info, ok := all[name]
	return info, ok
}

// isCurrent reports whether a service has the version that the catalog describes.
func (c *catalog) isCurrent(services Services, name string) bool {
	now, exists := services.Get(name)
	then, existed := c.running[name]
	return exists == existed && now.Hash == then.Hash
}

// currentFor is like [Server.current], but may be outdated for tools other than the named one.
func (s *Server) currentFor(tool string) *catalog {
	if c, name := s.catalog.Load(), s.services[tool]; c != nil && name != "" && c.isCurrent(s.cfg.Services, name) {
		return c
	}
	return s.current()
}

// current returns the catalog for the active services.
func (s *Server) current() *catalog {
	c := s.catalog.Load()
	for _, name := range s.services {
		if c == nil || !c.isCurrent(s.cfg.Services, name) {
			c = nil
			break
		}
	}
	if c == nil {
		c = s.newCatalog()
		s.catalog.Store(c)
	}
	return c
}

func (s *Server) newCatalog() *catalog {
	c := &catalog{running: infos{}, byName: map[string]*Tool{}}
	for _, name := range s.services {
		if info, ok := s.cfg.Services.Get(name); ok {
			c.running[name] = info
		}
	}
	var tools []Tool
	tools, c.faults = Tools(s.channel.S, c.running)
	for i := range tools {
		t := &tools[i]
		c.byName[t.Name] = t
		if t.OutputSchema != nil {
			t.output, _ = service.NewValidator(t.OutputSchema) // the deployment has checked the schema
		}
		if t.api != nil {
			t.input, _ = service.NewValidator(t.ownSchema) // the compiler has generated it
		}
	}
	current := sync.OnceValue(func() http.Handler { return newHandler(tools, s.cfg.Version) })
	former := sync.OnceValue(func() http.Handler { return newHandler(withoutAliases(tools), s.cfg.Version) })
	c.handler = func() http.Handler {
		if s.cfg.Upgrading != nil && s.cfg.Upgrading() {
			return former()
		}
		return current()
	}
	return c
}

// withoutAliases returns the tools as the previous release lists them. It would pass an alias to the service.
func withoutAliases(tools []Tool) []Tool {
	tools = slices.Clone(tools)
	for i, t := range tools {
		if len(t.aliases) > 0 {
			tools[i].InputSchema = t.ownSchema
		}
	}
	return tools
}

type acceptedKey struct{}

// newHandler returns the SDK's implementation of the protocol. Its tools only report that it has accepted a call,
// so that each call runs in the goroutine of its request.
func newHandler(tools []Tool, version string) http.Handler {
	server := sdk.NewServer(&sdk.Implementation{Name: serverName, Version: version}, &sdk.ServerOptions{
		Capabilities: &sdk.ServerCapabilities{Tools: &sdk.ToolCapabilities{}},
		// The list may require credentials, and changes with each deployment.
		SetCacheable: func(_ context.Context, _ sdk.Request, c *sdk.Cacheable) { c.CacheScope = "private" },
	})
	accept := func(ctx context.Context, _ *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		if accepted, ok := ctx.Value(acceptedKey{}).(*atomic.Bool); ok {
			accepted.Store(true)
		}
		return &sdk.CallToolResult{}, nil
	}
	for _, t := range tools {
		tool := &sdk.Tool{
			Name: t.Name, Description: t.Description, InputSchema: t.InputSchema,
			Annotations: &sdk.ToolAnnotations{ReadOnlyHint: t.Annotations.ReadOnly, IdempotentHint: t.Annotations.Idempotent},
		}
		if t.OutputSchema != nil {
			tool.OutputSchema = t.OutputSchema
		}
		server.AddTool(tool, accept)
	}
	return sdk.NewStreamableHTTPHandler(func(*http.Request) *sdk.Server { return server }, &sdk.StreamableHTTPOptions{
		Stateless: true, JSONResponse: true,
		// The channel checks the origin and the size. A proxy on loopback forwards other hosts.
		DisableLocalhostProtection: true, MaxRequestBodyBytes: -1,
	})
}

// exchange lets the SDK respond to a request. accepted means that the request is a valid call of a tool.
func (c *catalog) exchange(ctx context.Context, r *Request) (_ Response, accepted bool) {
	var flag atomic.Bool
	ctx, cancel := context.WithDeadline(context.WithValue(ctx, acceptedKey{}, &flag), r.Call.Deadline)
	defer cancel()
	request := r.HTTP.Clone(ctx)
	request.Body = io.NopCloser(bytes.NewReader(r.Body))
	if acceptsJSON(request.Header) {
		request.Header.Set("Accept", jsonType+", text/event-stream") // the SDK requires both
	}
	w := &recorder{header: http.Header{}}
	c.handler().ServeHTTP(w, request)

	w.mu.Lock()
	defer w.mu.Unlock()
	response := Response{Status: cmp.Or(w.status, http.StatusOK), ContentType: w.header.Get("Content-Type"), Body: bytes.Clone(w.body)}
	if response.Status >= http.StatusBadRequest {
		response.Outcome, response.Fault = response.Status, invalidMessage(string(response.Body))
	}
	return response, flag.Load()
}

// recorder buffers the SDK's response, which another goroutine writes.
type recorder struct {
	header http.Header
	mu     sync.Mutex
	status int
	body   []byte
}

// Header implements [http.ResponseWriter].
func (w *recorder) Header() http.Header { return w.header }

// WriteHeader implements [http.ResponseWriter].
func (w *recorder) WriteHeader(status int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.status = cmp.Or(w.status, status)
}

// Write implements [http.ResponseWriter].
func (w *recorder) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.body = append(w.body, p...)
	return len(p), nil
}
