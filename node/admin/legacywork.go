package admin

import (
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) legacyWork() []route {
	return slices.Concat[[]route](
		[]route{
			{method: http.MethodPost, path: "/definitions/{kind}/{name}/ping", effect: mutating, readOnlyAt: "/definitions/outgoing/{name}/ping", role: odb.Operator, id: "ping", summary: "Ping the remote system of an outgoing connection.", answer: api.Ping{}, handle: a.ping},
		},
		a.connectionTestRoutes(),
		[]route{a.trialRoute()},
		a.mapperRoutes(),
	)
}
