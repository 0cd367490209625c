package admin

import "slices"

func (a *API) legacyWork() []route {
	return slices.Concat[[]route](
		a.channelAPIRoutes(),
		a.integrationEditorRoutes(),
		a.inventoryRoutes(),
		a.starterRoutes(),
		a.consumerRoutes(),
		a.channelFileRoutes(),
		a.connectionTestRoutes(),
		a.scheduleRoutes(),
		a.jobRoutes(),
		a.runRoutes(),
		a.keyValueRoutes(),
		a.dictionaryRoutes(),
		a.messageRoutes(),
		a.topicRoutes(),
		a.registerRoutes(),
		a.browseRoutes(),
		a.mapperRoutes(),
		a.onceRoutes(),
		a.workflowRoutes(),
	)
}
