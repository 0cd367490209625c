package channelapi

import (
	"encoding/json"
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ChannelTool is a tool of an MCP channel, as an agent sees it.
type ChannelTool struct {
	Name         string          `json:"name"`
	Description  string          `json:"description,omitempty"`
	ReadOnly     bool            `json:"read_only,omitempty" jsonschema:"any other tool requires the argument request_id"`
	Input        json.RawMessage `json:"input" jsonschema:"JSON Schema of the arguments"`
	Output       json.RawMessage `json:"output,omitempty" jsonschema:"JSON Schema of the structured result; absent if it is unspecified"`
	Service      string          `json:"service,omitempty" jsonschema:"absent for the generated tool that reads workflow runs"`
	Workflow     bool            `json:"workflow,omitempty" jsonschema:"a call starts a run of a workflow"`
	Undocumented bool            `json:"undocumented,omitempty" jsonschema:"the service has no description"`
}

// ChannelTools is the result of [ListTools].
type ChannelTools struct {
	Items       []ChannelTool     `json:"items"`
	Unavailable []UnavailableTool `json:"unavailable,omitempty"`
}

// UnavailableTool is a listed service that agents cannot use.
type UnavailableTool struct {
	Service string `json:"service"`
	Problem string `json:"problem,omitempty" jsonschema:"why it cannot be a tool; absent if it is disabled or not running"`
}

// ToolResult is the outcome of a tool call.
type ToolResult struct {
	Failed bool   `json:"failed,omitempty" jsonschema:"the tool returned an error, or the channel has no such tool"`
	Text   string `json:"text" jsonschema:"the result or the error, as an agent reads it"`
	Run    string `json:"run,omitempty" jsonschema:"the ID of the run, if the result refers to one of the tool's workflow"`
}

// ListTools is GET /channels/{name}/tools.
var ListTools = wire.Op[wire.Name, ChannelTools]{
	ID:      "listTools",
	Method:  http.MethodGet,
	Path:    "/channels/{name}/tools",
	Role:    odb.Viewer,
	Summary: "List the tools of an MCP channel, with the descriptions and schemas that agents see.",
}
