package admin

func (a *API) legacyCluster() []route { return nil }
