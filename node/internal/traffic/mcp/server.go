package mcp

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"unicode/utf8"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Config holds the dependencies of all servers. Version and Upgrading are optional.
type Config struct {
	Invoker  Invoker
	Services Services
	Outcomes Outcomes
	Runs     Runs
	Version  string // of the node
	// Upgrading reports whether a member has the previous release, which does not know the aliases of arguments.
	Upgrading func() bool
}

// Server serves one version of a channel. It has no sessions, and is safe for concurrent use.
type Server struct {
	cfg      *Config
	channel  odb.Named[*odb.ChannelSpec]
	services map[string]string // by tool name
	catalog  atomic.Pointer[catalog]
}

// NewServer returns the server of a channel with body=mcp.
func NewServer(cfg *Config, channel odb.Named[*odb.ChannelSpec]) *Server {
	s := &Server{cfg: cfg, channel: channel, services: map[string]string{}}
	for _, t := range channel.S.MCP.Tools {
		s.services[t.Name()] = t.Service
	}
	return s
}

// Request is an authenticated POST request.
type Request struct {
	HTTP   *http.Request
	Body   []byte
	Caller Caller
	// Call has the correlation ID, the user, the deadline and the exchange. The server completes and runs it.
	Call *service.Call
}

// Response is what the client receives, and what the node records.
type Response struct {
	Status      int
	ContentType string
	Body        []byte

	// Outcome is the status under which the request is logged and counted, which for a failed tool call differs
	// from Status. It is 0 for a message of the protocol itself, which is not logged.
	Outcome int
	Fault   trace.Fault
}

// The error codes of JSON-RPC.
const (
	rpcParse          = -32700
	rpcInvalidRequest = -32600
	rpcInvalidParams  = -32602
)

const (
	jsonType    = "application/json"
	codeMessage = "invalid_body"
	// maxDepth limits the nesting of a message, so that no parser can exhaust its stack.
	maxDepth = 200
)

// Serve responds to one JSON-RPC message.
func (s *Server) Serve(ctx context.Context, r *Request) Response {
	if rejected, ok := checkEncoding(r.Body); !ok {
		return rejected
	}
	m, ok := parseMessage(r.Body)
	switch {
	case !ok && json.Valid(r.Body):
		return protocolError(nil, rpcInvalidRequest, "a JSON-RPC message must be an object")
	case !ok:
		return protocolError(nil, rpcParse, "the body is not a JSON-RPC message")
	case m.method == methodCall:
		return s.serveCall(ctx, r, &m)
	}
	response, _ := s.current().exchange(ctx, r)
	return response
}

// checkEncoding rejects a body that is not safe to parse.
func checkEncoding(body []byte) (rejected Response, ok bool) {
	if ordered.CheckDepth(body, maxDepth) != nil {
		return protocolError(nil, rpcInvalidRequest, "the message is nested too deeply"), false
	}
	if !utf8.Valid(body) {
		return protocolError(nil, rpcParse, "the message is not valid UTF-8; configure the client to send UTF-8"), false
	}
	return Response{}, true
}

func (s *Server) serveCall(ctx context.Context, r *Request, m *message) Response {
	tools := s.currentFor(m.tool)
	t := tools.byName[m.tool]
	listed := s.services[m.tool]
	if t == nil && listed != "" && isPlainID(m.id) {
		return s.respond(r, m, new(Tool), unavailable(fmt.Errorf("the service %s is not running on this node, or cannot be a tool", listed)))
	}
	if t == nil {
		response, _ := tools.exchange(ctx, r)
		response.Outcome = http.StatusNotFound
		response.Fault = trace.Fault{Status: http.StatusNotFound, Code: codeUnknownTool, Message: fmt.Sprintf("the channel has no tool %.80q", m.tool)}
		return response
	}
	if !m.isOrdinary(r.HTTP.Header) {
		if response, accepted := tools.exchange(ctx, r); !accepted {
			response.Outcome, response.Fault = http.StatusBadRequest, invalidMessage(string(response.Body))
			return response
		}
	}
	arguments := m.arguments
	if arguments == nil || string(arguments) == "null" {
		arguments = []byte("{}")
	}
	if !isObject(arguments) {
		return protocolError(m.id, rpcInvalidParams, "arguments must be an object")
	}
	return s.respond(r, m, t, s.call(ctx, r, t, arguments).checkResult(r.Call, t))
}

// respond encodes the result of a tool call.
func (s *Server) respond(r *Request, m *message, t *Tool, o outcome) Response {
	o.record(r.Call)
	body := make([]byte, 0, 256+2*len(o.output)+len(o.output)/4+len(o.text))
	body = append(append(append(body, `{"jsonrpc":"2.0","id":`...), m.id...), `,"result":{`...)
	body = o.appendResult(body, t)
	if r.HTTP.Header.Get(versionHeader) >= metaVersion {
		body = append(body, `,"resultType":"complete","_meta":{"io.modelcontextprotocol/serverInfo":{"name":"`+serverName+`","version":`...)
		body = append(ordered.AppendText(body, s.cfg.Version), "}}"...)
	}
	return Response{Status: http.StatusOK, ContentType: jsonType, Body: append(body, "}}"...), Outcome: o.status(), Fault: o.err.Fault()}
}

// protocolError rejects a message. id is nil if it is unknown.
func protocolError(id []byte, code int, text string) Response {
	if id == nil {
		id = []byte("null")
	}
	body := fmt.Appendf(nil, `{"jsonrpc":"2.0","id":%s,"error":{"code":%d,"message":%s}}`, id, code, ordered.AppendText(nil, text))
	return Response{Status: http.StatusBadRequest, ContentType: jsonType, Body: body, Outcome: http.StatusBadRequest, Fault: invalidMessage(text)}
}

func invalidMessage(text string) trace.Fault {
	return trace.Fault{Status: http.StatusBadRequest, Code: codeMessage, Message: text}
}

// Faults returns the reasons why listed services are not offered as tools.
func (s *Server) Faults() odb.Faults { return slices.Clone(s.current().faults) }
