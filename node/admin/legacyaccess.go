package admin

import "slices"

func (a *API) legacyAccess() []route {
	return slices.Concat[[]route](
		a.accountRoutes(),
		a.accountAccessRoutes(),
		a.secondFactorRoutes(),
		a.identityRoutes(),
		a.joinRoutes(),
	)
}
