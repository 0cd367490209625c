package admin

import "slices"

func (a *API) legacyChanges() []route {
	return slices.Concat[[]route](
		a.secretRoutes(),
		a.replacementRoutes(),
	)
}
