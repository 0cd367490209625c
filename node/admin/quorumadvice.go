package admin

import (
	"errors"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// addQuorumAdvice adds the next step to the problem of a request that a replicated ODB could not serve.
func (a *API) addQuorumAdvice(err error, p *api.Problem) {
	_, behind := errors.AsType[*odb.Behind](err)
	if behind || odb.KindOf(err) != odb.Unavailable || p.RetryAfter == 0 || closedODB(err) != nil {
		return
	}
	// Only Cluster.ODBGroup knows whether a rescue is needed, but it would wait for the lost nodes.
	if a.cfg.ODBState().Kind == odb.Replicated {
		p.Detail += ". If this persists, see the app's Database page or signalbox odb group"
	}
}
