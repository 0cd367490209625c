package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/wire"
)

// health tells a load balancer or a probe whether the node serves; nothing else.
func (a *API) health(c *endpoint.Call) (any, error) {
	ready := a.cfg.Cluster.Ready()
	if !ready {
		c.Status = http.StatusServiceUnavailable
	}
	return api.Health{Ready: ready}, nil
}

func (a *API) status(c *endpoint.Call) (any, error) {
	health := make(chan *api.ClusterHealth, 1)
	go func() { health <- a.clusterHealth(c.Context()) }() // both wait for nodes that hang
	s := a.cfg.Cluster.Status(c.Context())
	s.ClusterID = a.cfg.ClusterID
	if a.cfg.Pause != nil {
		s.Pause = a.cfg.Pause.Summary()
	}
	if s.Health = <-health; s.Health != nil {
		s.Health.Findings = visibleFindings(c, s.Health.Findings)
	}
	s.Warnings = append(s.Warnings, a.jobWarnings(c.Context())...)
	s.Warnings = append(s.Warnings, a.integrationWarnings(c.Context())...)
	s.Warnings = append(s.Warnings, specwarnings.Stored(a.cfg.Snapshot())...)
	return s, nil
}

func (a *API) nodes(c *endpoint.Call) (any, error) {
	items := a.cfg.Cluster.Nodes(c.Context())
	if items == nil {
		items = []api.Node{}
	}
	return api.List[api.Node]{Items: items}, nil
}

func (a *API) stats(c *endpoint.Call) (any, error) {
	all, err := c.QueryBool("all")
	if err != nil {
		return nil, err
	}
	s := a.cfg.Stats(c.Context(), all)
	if s.Services == nil {
		s.Services = []api.Figures{}
	}
	if s.Channels == nil {
		s.Channels = []api.Figures{}
	}
	if s.Coverage.Missing == nil {
		s.Coverage.Missing = []string{}
	}
	return s, nil
}

func (a *API) connections(c *endpoint.Call) (any, error) {
	all, err := c.QueryBool("all")
	if err != nil {
		return nil, err
	}
	items := a.cfg.Outgoings.Connections(c.Context(), all)
	if items == nil {
		items = []api.Connection{}
	}
	return api.List[api.Connection]{Items: items}, nil
}

func (a *API) problems(c *endpoint.Call) (any, error) {
	return api.List[api.NodeProblem]{Items: append([]api.NodeProblem{}, a.cfg.Cluster.Problems(c.Context())...)}, nil
}

// metrics answers in Prometheus' text format.
func (a *API) metrics(c *endpoint.Call) (any, error) {
	c.Streaming = true
	a.cfg.Metrics.ServeHTTP(c.Writer, c.Request)
	return wire.Raw{}, nil
}

func (a *API) describe(*endpoint.Call) (any, error) {
	doc, err := a.openapi()
	return wire.Raw{ContentType: "application/json", Body: doc}, err
}

func (a *API) events(c *endpoint.Call) (any, error) {
	return a.cfg.Events.Poll(c.Context(), c.URL.Query().Get("after"))
}
