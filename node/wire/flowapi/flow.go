package flowapi

import (
	"time"

	"signalbox.internal/node/api"
)

// The values of [FlowEdge.Origin].
const (
	FlowFromDefinition = "definition"
	FlowFromCode       = "code"
	FlowFromTraffic    = "traffic"
)

// Flow is the graph of a cluster's message flows, with its recent traffic.
type Flow struct {
	Nodes         []FlowNode   `json:"nodes" jsonschema:"sorted by kind and name"`
	Edges         []FlowEdge   `json:"edges" jsonschema:"sorted by from and to"`
	WindowSeconds float64      `json:"window_seconds" jsonschema:"length of the period that the counts cover; a node that started later contributes less"`
	Uncounted     int64        `json:"uncounted,omitempty" jsonschema:"calls in that period that no edge includes, because a node reached its limit of edges"`
	Coverage      api.Coverage `json:"coverage" jsonschema:"the cluster nodes whose traffic is included"`
}

// FlowTraffic is the recent traffic of an element or edge, summed over the responding nodes.
type FlowTraffic struct {
	PerSecond float64   `json:"per_second,omitempty" jsonschema:"completed calls, averaged over the last minute"`
	Count     int64     `json:"count,omitempty" jsonschema:"completed calls within window_seconds"`
	Failed    int64     `json:"failed,omitempty" jsonschema:"calls that failed in the cluster or a remote system: status 500 or higher"`
	Refused   int64     `json:"refused,omitempty" jsonschema:"client errors: status 400 to 499"`
	LastCall  time.Time `json:"last_call,omitzero" jsonschema:"absent if there was no call in the last 24 hours, or since the nodes started"`
}

// FlowNode is an element of the flow map. Its traffic is what a channel or job sent to its service,
// and what a service, topic or connection was called with.
type FlowNode struct {
	Kind      string `json:"kind" jsonschema:"channel, job, service, topic or outgoing"`
	Name      string `json:"name"`
	Type      string `json:"type,omitempty" jsonschema:"a channel's transport, a service's engine or a connection's type"`
	Detail    string `json:"detail,omitempty" jsonschema:"an HTTP channel's method and path, a job's schedule or a service's package"`
	Undefined bool   `json:"undefined,omitempty" jsonschema:"the connection or service is used but does not exist, or the topic has no subscription"`
	Disabled  bool   `json:"disabled,omitempty"`
	BuiltIn   bool   `json:"built_in,omitempty" jsonschema:"the service is part of Signalbox"`
	Workflow  bool   `json:"workflow,omitempty" jsonschema:"the service is a workflow, and its edges lead to its steps"`
	Dynamic   bool   `json:"dynamic,omitempty" jsonschema:"the service computes names at run time or its code cannot be analyzed, so some edges appear only after a call"`
	FlowTraffic
}

// FlowEdge is a path that messages take from one element to another.
type FlowEdge struct {
	From   string `json:"from" jsonschema:"KIND/NAME"`
	To     string `json:"to" jsonschema:"KIND/NAME"`
	Origin string `json:"origin" jsonschema:"definition, code, or traffic if the edge is known only from observed calls"`
	File   string `json:"file,omitempty" jsonschema:"with line, the first call in the service's code"`
	Line   int    `json:"line,omitempty"`
	FlowTraffic
	Backlog *int64 `json:"backlog,omitempty" jsonschema:"messages that wait on this edge; absent if it has no queue, or the backlog is unknown"`
}
