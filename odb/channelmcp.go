package odb

import (
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	mcpNeedsHTTP    = message.Template{Code: "mcp_needs_http", Text: "can be mcp only if transport is http"}
	mcpNeedsPost    = message.Template{Code: "mcp_needs_post", Text: "must be POST if body is mcp, but it is {value}"}
	mcpSameTool     = message.Template{Code: "mcp_same_tool", Text: "{first} and {second} would both be the tool {name}; remove or rename one of them"}
	mcpToolReserved = message.Template{Code: "mcp_tool_reserved", Text: "the tool name {name} is reserved for reading workflow runs; rename the service"}
	mcpToolName     = message.Template{
		Code: "mcp_tool_name",
		Text: "{name} is not a valid tool name; rename the service, using at most 64 ASCII letters, digits, dots, _ and -",
	}
	mcpNeedsSecurity = message.Template{Code: "mcp_needs_security", Text: "is required, because the tool {name} is not read_only"}
)

// BodyMCP is the body setting of a channel that offers services as tools through the Model Context Protocol.
const BodyMCP = "mcp"

// MCPStatusTool is the name of the generated tool that reads the state of a workflow run.
const MCPStatusTool = "workflow_status"

// toolName matches the names that all common clients accept.
var toolName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)

// scopeToken matches one OAuth scope (RFC 6749, 3.3).
var scopeToken = regexp.MustCompile(`^[!#-\[\]-~]{1,255}$`)

var (
	invalidScope = message.Template{
		Code: "mcp_scope_invalid",
		Text: "must be one scope of at most 255 ASCII characters, without spaces, quotes or backslashes; list each scope separately",
	}
	scopesWithoutSecurity = message.Template{
		Code: "mcp_scopes_without_security",
		Text: "applies only to a channel with JWT security; add that, or remove the scopes",
	}
)

// IsScope reports whether text is one OAuth scope, which a header can quote unchanged.
func IsScope(text string) bool { return scopeToken.MatchString(text) }

// MCPServer holds the settings of a channel with body=mcp.
type MCPServer struct {
	Tools  []MCPTool `json:"tools" title:"Tools" help:"The services that AI agents can call, at most 200. A tool has the name of its service, with _ for each dot." required:"true" class:"portable"`
	Scopes []string  `json:"scopes,omitempty" title:"Scopes" help:"The OAuth scopes that clients are told to request for a token. If empty, the scope or scp claim that the channel's JWT security requires. Set them if the provider expects another name, as Entra ID does with api://APP-ID/SCOPE. They are not checked." example:"orders.read" advanced:"true" class:"site"`
}

// MCPTool offers one service as a tool.
type MCPTool struct {
	Service  string `json:"service" title:"Service" help:"The service that the tool calls. Agents see its description and its schemas." ref:"service" required:"true"`
	ReadOnly bool   `json:"read_only" title:"Read-only" help:"The tool only reads, and the node rejects its writes. Any other tool requires the argument request_id, so that a repeated call has no second effect."`
}

// Name returns the name under which agents call the tool.
func (t MCPTool) Name() string { return strings.ReplaceAll(t.Service, ".", "_") }

// Services returns the services that the channel calls, each once: its own, those of its SOAP operations and
// those of its tools.
func (s *ChannelSpec) Services() []string {
	var all []string
	add := func(name string) {
		if name != "" && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	add(s.Service)
	for _, route := range s.SOAP.Operations {
		add(route.Service)
	}
	for _, tool := range s.MCP.Tools {
		add(tool.Service)
	}
	return all
}

func (s *ChannelSpec) validateMCP(f *Faults) {
	if s.Body != BodyMCP {
		return
	}
	if s.Transport != TransportHTTP {
		f.Report("/body", mcpNeedsHTTP.New())
		return
	}
	if s.Method != http.MethodPost {
		f.Report("/method", mcpNeedsPost.New("value", s.Method))
	}
	conflict := func(field string, set bool, why string) {
		if set {
			f.Report(field, invalid.Combined.New("other", "body=mcp").Extended(": %s", why))
		}
	}
	conflict("/service", s.Service != "", "list the service in mcp.tools")
	conflict("/async", s.Async, "an agent waits for the result; offer a workflow as a tool instead")
	conflict("/upgrade", s.Upgrade == UpgradeWebSocket, "MCP uses POST requests")
	conflict("/params", s.Params == "separate", "a tool's input consists only of its arguments")
	conflict("/answer", s.Answer == "xml", "responses are JSON")
	conflict("/status", s.Status != http.StatusOK, "the protocol defines the status")
	conflict("/balancing/repeat", s.Balancing.Repeat, "agents repeat a call with its request_id")
	conflict("/messages/samples", s.Messages.Samples > 0, "tool calls cannot be rehearsed")
	conflict("/zato", len(s.Zato) > 0, "tools receive JSON")
	s.validateTools(f)
	s.validateScopes(f)
}

func (s *ChannelSpec) validateScopes(f *Faults) {
	if len(s.MCP.Scopes) > 0 && len(s.Security) == 0 {
		f.Report("/mcp/scopes", scopesWithoutSecurity.New())
	}
	for i, scope := range s.MCP.Scopes {
		if !IsScope(scope) {
			f.Report("/mcp/scopes/"+strconv.Itoa(i), invalidScope.New())
		}
	}
}

func (s *ChannelSpec) validateTools(f *Faults) {
	const maxTools = 200
	tools := s.MCP.Tools
	if len(tools) > maxTools {
		f.Add("/mcp/tools", "has %d tools; the limit is %d", len(tools), maxTools)
		return
	}
	services := map[string]string{} // by tool name
	for i, tool := range tools {
		at, name := "/mcp/tools/"+strconv.Itoa(i)+"/service", tool.Name()
		switch other, taken := services[name]; {
		case other == tool.Service && taken:
			f.Report(at, invalid.NameTwice.New("name", tool.Service))
		case taken:
			f.Report(at, mcpSameTool.New("first", other, "second", tool.Service, "name", name))
		case name == MCPStatusTool:
			f.Report(at, mcpToolReserved.New("name", name))
		case !toolName.MatchString(name):
			f.Report(at, mcpToolName.New("name", strconv.Quote(name)))
		}
		services[name] = tool.Service
	}
	writer := slices.IndexFunc(tools, func(t MCPTool) bool { return !t.ReadOnly })
	if writer >= 0 && len(s.Security) == 0 {
		f.Report("/security", mcpNeedsSecurity.New("name", tools[writer].Name()))
	}
}
