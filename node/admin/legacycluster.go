package admin

import "slices"

func (a *API) legacyCluster() []route {
	return slices.Concat[[]route](
		a.statusRoutes(),
		a.healthRoutes(),
		a.logRoutes(),
		a.supportRoutes(),
		a.figureRoutes(),
		a.auditRoutes(),
		a.odbRoutes(),
		a.storageRoutes(),
		a.nodeRoutes(),
		a.balancerRoutes(),
		a.restartRoutes(),
		a.upgradeRoutes(),
		a.certificateRoutes(),
		a.hostRoutes(),
		a.alertRoutes(),
		a.flowRoutes(),
		a.backupScheduleRoutes(),
		a.pauseRoutes(),
	)
}
