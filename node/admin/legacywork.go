package admin

import "slices"

func (a *API) legacyWork() []route {
	return slices.Concat[[]route](
		[]route{a.trialRoute()},
		a.mapperRoutes(),
	)
}
