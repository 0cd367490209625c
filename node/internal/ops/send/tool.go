package send

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// protocolVersion is an MCP version in which a stateless server accepts a call without a handshake.
const protocolVersion = "2025-06-18"

// callTool sends the request with which an agent calls a tool. The message's content is the arguments.
func (s Sender) callTool(ctx context.Context, channel odb.Named[*odb.ChannelSpec], in Request) (channelapi.SentMessage, error) {
	if channel.S.Body != odb.BodyMCP {
		return channelapi.SentMessage{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "channel %s has no tools, because its body is not mcp; send a message without a tool", channel.Name)
	}
	body, err := toolRequest(in.Tool, in.Content)
	if err != nil {
		return channelapi.SentMessage{}, err
	}
	headers := map[string]string{}
	for name, value := range in.Headers {
		headers[http.CanonicalHeaderKey(name)] = value
	}
	headers["Content-Type"] = "application/json"
	headers["Accept"] = "application/json, text/event-stream"
	headers["Mcp-Protocol-Version"] = protocolVersion
	in.Content, in.Headers = body, headers
	out, err := s.request(ctx, channel, in)
	if err != nil {
		return out, err
	}
	workflow := ""
	if i := slices.IndexFunc(channel.S.MCP.Tools, func(t odb.MCPTool) bool { return t.Name() == in.Tool }); i >= 0 {
		workflow = channel.S.MCP.Tools[i].Service
	}
	out.Tool = toolResult(out.Response, workflow)
	return out, nil
}

func toolRequest(tool string, arguments []byte) ([]byte, error) {
	arguments = bytes.TrimSpace(arguments)
	if len(arguments) == 0 {
		arguments = []byte("{}")
	}
	if arguments[0] != '{' || !json.Valid(arguments) {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the arguments of a tool must be a JSON object")
	}
	params := map[string]any{"name": tool, "arguments": json.RawMessage(arguments)}
	return json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params})
}

// toolResponse has the parts of a JSON-RPC response that a person reads.
type toolResponse struct {
	Version string `json:"jsonrpc"`
	Error   *struct {
		Message string `json:"message"`
	} `json:"error"`
	Result struct {
		IsError bool `json:"isError"`
		Content []struct {
			Text string `json:"text"`
		} `json:"content"`
		Structured json.RawMessage `json:"structuredContent"`
	} `json:"result"`
}

// toolResult returns nil for a body that is no JSON-RPC response, such as a rejection by the channel's security.
// The result has a run only if that belongs to workflow.
func toolResult(body []byte, workflow string) *channelapi.ToolResult {
	var response toolResponse
	if err := json.Unmarshal(body, &response); err != nil || response.Version == "" {
		return nil
	}
	if response.Error != nil {
		return &channelapi.ToolResult{Failed: true, Text: response.Error.Message}
	}
	var texts []string
	for _, part := range response.Result.Content {
		texts = append(texts, part.Text)
	}
	out := &channelapi.ToolResult{Failed: response.Result.IsError, Text: strings.Join(texts, "\n")}
	var run struct {
		Workflow string `json:"workflow"`
		ID       string `json:"id"`
	}
	if json.Unmarshal(response.Result.Structured, &run) == nil && workflow != "" && run.Workflow == workflow {
		out.Run = run.ID
	}
	return out
}
