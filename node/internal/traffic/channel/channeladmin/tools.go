package channeladmin

import (
	"fmt"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

func (h Handlers) listTools(c *endpoint.Call, in wire.Name) (channelapi.ChannelTools, error) {
	snap, err := c.Readable()
	if err != nil {
		return channelapi.ChannelTools{}, err
	}
	name := odb.CleanName(in.Name)
	spec, exists := odb.Find[*odb.ChannelSpec](snap, "channel", name)
	switch {
	case !exists:
		return channelapi.ChannelTools{}, endpoint.NotFound("channel", name)
	case spec.Body != odb.BodyMCP:
		return channelapi.ChannelTools{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "channel %s has no tools, because its body is not mcp", name)
	}
	tools, faults := mcp.Tools(spec, h.Services)
	out := channelapi.ChannelTools{Items: []channelapi.ChannelTool{}, Unavailable: h.unavailableTools(spec, tools, faults)}
	for _, tool := range tools {
		info, isService := h.Services.Get(tool.Service)
		out.Items = append(out.Items, channelapi.ChannelTool{
			Name: tool.Name, Description: tool.Description, ReadOnly: tool.Annotations.ReadOnly, Input: tool.InputSchema, Output: tool.OutputSchema,
			Service: tool.Service, Workflow: tool.Workflow, Undocumented: isService && info.Doc == "",
		})
	}
	return out, nil
}

// unavailableTools returns the listed services that are disabled, or not among the offered tools.
func (h Handlers) unavailableTools(spec *odb.ChannelSpec, offered []mcp.Tool, faults odb.Faults) (all []channelapi.UnavailableTool) {
	for i, listed := range spec.MCP.Tools {
		info, _ := h.Services.Get(listed.Service)
		if !info.Settings.Disabled && slices.ContainsFunc(offered, func(t mcp.Tool) bool { return t.Service == listed.Service }) {
			continue
		}
		one := channelapi.UnavailableTool{Service: listed.Service}
		for _, fault := range faults {
			if fault.Pointer == fmt.Sprintf("/mcp/tools/%d/service", i) {
				one.Problem = fault.Message
			}
		}
		all = append(all, one)
	}
	return all
}
