// Package mcp offers the services of a channel with body=mcp as tools for AI agents. Package channel
// authenticates each request and reads its body; see DESIGN.md.
package mcp

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Services describes the services that can be called; [*service.Registry] implements it.
type Services interface {
	Get(name string) (service.Info, bool)
}

// Tool is a tool as an agent sees it. Its JSON is an entry of tools/list.
type Tool struct {
	Name         string          `json:"name"`
	Description  string          `json:"description,omitempty"`
	InputSchema  json.RawMessage `json:"inputSchema"`
	OutputSchema json.RawMessage `json:"outputSchema,omitempty"`
	Annotations  Annotations     `json:"annotations"`

	Service  string `json:"-"` // empty for the generated tool
	Workflow bool   `json:"-"` // a call starts a run

	ownSchema json.RawMessage // InputSchema before it was adapted to clients
	aliases   aliases

	wrapsInput  bool // the service's input is the argument "input"
	wrapsOutput bool // its output is the member "result"

	validatesInput bool // the service can reject its input after it has begun

	output *service.Validator // of OutputSchema; only a server sets it
	input  *service.Validator // of ownSchema, for a service with an API; likewise
	api    *service.API
}

// Annotations tell a client whether it should ask its user before a call.
type Annotations struct {
	ReadOnly   bool `json:"readOnlyHint"`
	Idempotent bool `json:"idempotentHint"`
}

// Tools returns the tools of a channel in the order of its list, followed by the generated tool if one of them is
// a workflow. The spec need not be stored. It omits services that do not exist, and those that cannot be tools,
// for which it returns faults.
func Tools(spec *odb.ChannelSpec, services Services) (tools []Tool, faults odb.Faults) {
	for i, listed := range spec.MCP.Tools {
		info, ok := services.Get(listed.Service)
		if !ok {
			continue
		}
		tool, err := describe(listed, info.Spec)
		if err != nil {
			faults.Add("/mcp/tools/"+strconv.Itoa(i)+"/service", "%s cannot be a tool: %v", listed.Service, err)
			continue
		}
		tool.validatesInput = info.Engine == "python"
		tools = append(tools, tool)
	}
	if slices.ContainsFunc(tools, func(t Tool) bool { return t.Workflow }) {
		tools = append(tools, statusTool())
	}
	return tools, faults
}

const workflowNote = "This tool starts a run and returns its ID. The run may wait for a person's approval, which no tool can give. " +
	"Call " + odb.MCPStatusTool + " to learn how it ends."

func describe(listed odb.MCPTool, spec service.Spec) (Tool, error) {
	t := Tool{
		Name: listed.Name(), Description: spec.Doc, Service: listed.Service, Workflow: spec.Workflow != nil, api: spec.API,
		Annotations: Annotations{ReadOnly: listed.ReadOnly, Idempotent: true},
	}
	switch {
	case t.Workflow && listed.ReadOnly:
		return t, errors.New("it is a workflow, and starting a run is a write; remove read_only")
	case spec.Unparsed:
		return t, errors.New("it parses HTTP requests itself; call it from a service that has an input type")
	case t.api != nil && t.api.Arguments == nil:
		return t, errors.New("arguments cannot stand for its input; set the format of its source to json, xml or form")
	case t.api != nil:
		spec.Input, spec.Output = t.api.Arguments, t.api.Result
	}
	var err error
	if t.ownSchema, t.wrapsInput, err = argumentsSchema(spec.Input, !listed.ReadOnly); err != nil {
		return t, err
	}
	if t.InputSchema, t.aliases, err = adaptSchema(t.ownSchema); err != nil {
		return t, err
	}
	if t.Workflow {
		t.Description = strings.TrimSpace(spec.Doc + " " + workflowNote)
		t.OutputSchema = json.RawMessage(startedSchema)
		return t, nil
	}
	if t.OutputSchema, t.wrapsOutput, err = resultSchema(spec.Output); err != nil {
		return t, fmt.Errorf("read its output schema: %w", err)
	}
	return t, nil
}

const startedSchema = `{"type":"object","required":["workflow","id"],"properties":{` +
	`"workflow":{"type":"string"},"id":{"type":"string","description":"The ID of the run."},` +
	`"state":{"type":"string","description":"The state of the run when the call was first made."},` +
	`"started":{"type":"boolean","description":"False if you had already started this run."},` +
	`"input_differs":{"type":"boolean","description":"The run exists with other arguments, so these were ignored."}}}`

const statusInputSchema = `{"type":"object","required":["workflow","id"],"additionalProperties":false,"properties":{` +
	`"workflow":{"type":"string","description":"The workflow, as returned when the run was started."},` +
	`"id":{"type":"string","description":"The ID of the run."}}}`

const statusOutputSchema = `{"type":"object","required":["workflow","id","state","finished"],"properties":{` +
	`"workflow":{"type":"string"},"id":{"type":"string"},` +
	`"state":{"type":"string","description":"running, waiting, parked (it needs an operator), paused, done, failed or cancelled."},` + //nolint:misspell // the name in the admin API
	`"finished":{"type":"boolean"},` +
	`"question":{"type":"string","description":"What a person is asked to approve, while the run waits for that."},` +
	`"result":{"description":"The result, once the state is done."},` +
	`"error":{"type":"string","description":"Why the run has failed."}}}`

func statusTool() Tool {
	return Tool{
		Name:         odb.MCPStatusTool,
		Description:  "Returns the state of a workflow run that you have started, and its result once it has finished.",
		InputSchema:  json.RawMessage(statusInputSchema),
		OutputSchema: json.RawMessage(statusOutputSchema),
		Annotations:  Annotations{ReadOnly: true, Idempotent: true},
	}
}
