package admin

import (
	"net/http"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) pauseRoutes() []route {
	return []route{
		{
			method: http.MethodGet, path: "/pause", role: odb.Viewer, id: "getPause", answer: api.ClusterPause{}, handle: a.reviewPause,
			summary: "Show whether a restore or salvage has paused the cluster, with the waiting items and their backlogs.",
		},
		{
			method: http.MethodPost, path: "/resume", effect: destructive, role: odb.Admin, id: "resumeCluster", body: api.ResumeCluster{}, answer: api.ClusterPause{}, handle: a.resumeCluster,
			summary: "Resume some or all items of a paused cluster. This cannot be undone, and does not lift the own pause of a job or backup schedule.",
		},
	}
}

func (a *API) reviewPause(c *endpoint.Call) (any, error) {
	if a.cfg.Pause == nil {
		return api.ClusterPause{}, nil
	}
	return a.cfg.Pause.Review(c.Context()), nil
}

func (a *API) resumeCluster(c *endpoint.Call) (any, error) {
	in, err := decode[api.ResumeCluster](c)
	if err == nil && a.cfg.Pause != nil {
		err = a.cfg.Pause.Resume(c.Context(), in)
	}
	if err != nil {
		return nil, err
	}
	c.Audit("cluster resumed", "all", in.All, "items", strings.Join(in.Items, ", "))
	return a.reviewPause(c)
}

// requirePauseSupport keeps a release that would ignore the pause from joining a paused cluster.
func (a *API) requirePauseSupport(join handler) handler {
	return func(c *endpoint.Call) (any, error) {
		if a.cfg.Snapshot().Pause().Active() && c.Header.Get(api.HeaderSupportsPause) == "" {
			return nil, odb.Errorf(odb.Conflict, "add node", "", "the cluster is paused, which the joining host's release would ignore; install the cluster's release on that host")
		}
		return join(c)
	}
}
