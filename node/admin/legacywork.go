package admin

func (a *API) legacyWork() []route {
	return nil
}
