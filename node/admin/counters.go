package admin

import (
	"errors"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/endpoint"
)

// counters are the API's own figures. Their labels come from the table of routes.
type counters struct {
	requests *prometheus.CounterVec
	refusals *prometheus.CounterVec
}

func newCounters(reg prometheus.Registerer) (*counters, error) {
	c := &counters{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_admin_requests_total", Help: "Admin API requests by route and status class.",
		}, []string{"method", "route", "status"}),
		refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_admin_refused_total", Help: "Admin API requests rejected by access control, by reason.",
		}, []string{"reason"}),
	}
	if reg == nil {
		return c, nil
	}
	return c, errors.Join(reg.Register(c.requests), reg.Register(c.refusals))
}

func (c *counters) request(rt endpoint.Route, status int) {
	c.requests.WithLabelValues(rt.Method, fullPath(rt), strconv.Itoa(status/100)+"xx").Inc()
}

func (c *counters) refused(reason string) { c.refusals.WithLabelValues(reason).Inc() }
