package statusadmin

import (
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// health reports to a load balancer or a probe whether the node is serving, and nothing else.
func (h Handlers) health(c *endpoint.Call, _ wire.None) (statusapi.Health, error) {
	ready := h.Cluster.Ready()
	if !ready {
		c.Status = http.StatusServiceUnavailable
	}
	return statusapi.Health{Ready: ready}, nil
}

// Status returns the summary of the cluster, as the caller's role may see it.
func (h Handlers) Status(c *endpoint.Call, _ wire.None) (statusapi.Status, error) {
	evaluated := make(chan healthapi.ClusterHealth, 1)
	go func() { evaluated <- h.Health(c.Context()) }() // both wait for nodes that hang
	s := h.Cluster.Status(c.Context())
	s.ClusterID = h.ClusterID
	s.Pause = h.Pause()
	s.Health = new(<-evaluated)
	if !c.SeesServiceErrors() {
		s.Health.Findings = restrictedFindings(s.Health.Findings)
	}
	warnings := slices.Concat(message.List(s.Notices), h.JobWarnings(c.Context()), h.IntegrationWarnings(c.Context()))
	s.Warnings, s.Notices = warnings.Texts(), warnings
	return s, nil
}

// restrictedFindings withholds the errors of services. It returns a copy, because all callers share the findings.
func restrictedFindings(findings []healthapi.Finding) []healthapi.Finding {
	findings = slices.Clone(findings)
	for i, f := range findings {
		findings[i].Detail, findings[i].Cause = health.RestrictedDetail(f.Condition, f.Detail, f.Cause)
	}
	return findings
}

func (h Handlers) nodes(c *endpoint.Call, _ wire.None) (api.List[nodeapi.Node], error) {
	var details content.Permission
	if c.Caller.Role.Includes(odb.Support) { // the role that can list files and workflow runs
		details = c.Content()
	}
	items := h.Cluster.NodesWithDetails(c.Context(), details)
	if items == nil {
		items = []nodeapi.Node{}
	}
	return api.List[nodeapi.Node]{Items: items}, nil
}

func (h Handlers) stats(c *endpoint.Call, in statusapi.StatsInput) (statusapi.Stats, error) {
	s := h.Stats(c.Context(), in.All)
	if s.Services == nil {
		s.Services = []timeseriesapi.Figures{}
	}
	if s.Channels == nil {
		s.Channels = []timeseriesapi.Figures{}
	}
	if s.Coverage.Missing == nil {
		s.Coverage.Missing = []string{}
	}
	return s, nil
}

func (h Handlers) connections(c *endpoint.Call, in statusapi.ListConnectionsInput) (api.List[connectionapi.Connection], error) {
	items := h.Connections(c.Context(), in.All)
	if items == nil {
		items = []connectionapi.Connection{}
	}
	return api.List[connectionapi.Connection]{Items: items}, nil
}

// Problems lists the definitions that a node could not activate.
func (h Handlers) Problems(c *endpoint.Call, _ wire.None) (api.List[statusapi.NodeProblem], error) {
	return api.List[statusapi.NodeProblem]{Items: append([]statusapi.NodeProblem{}, h.Cluster.Problems(c.Context())...)}, nil
}

// metrics leaves the whole response to Prometheus's handler, which negotiates its content type.
func (h Handlers) metrics(c *endpoint.Call, _ wire.None) (wire.Raw, error) {
	c.Streaming = true
	h.Metrics.ServeHTTP(c.Writer, c.Request)
	return wire.Raw{}, nil
}

func (h Handlers) events(c *endpoint.Call, in statusapi.EventsInput) (statusapi.Events, error) {
	return h.Events.Poll(c.Context(), in.After)
}
