package admin

import "slices"

func (a *API) legacyCluster() []route {
	return slices.Concat[[]route](
		a.statusRoutes(),
		a.supportRoutes(),
	)
}
