package admin

import (
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) legacyCluster() []route {
	return slices.Concat[[]route](
		[]route{
			{
				method: http.MethodPost, path: "/backup", effect: readOnly, role: odb.Admin, id: "backup", timeout: backupTime, body: api.BackupRequest{}, media: "application/octet-stream", handle: a.backup,
				summary: "Download a backup of the whole cluster (the ODB with its history, keys and settings), encrypted with the passphrase using age. The X-Backup trailer confirms that it is complete and describes its contents; X-Backup-Error reports a failure.",
			},
			{
				method: http.MethodPost, path: "/backup/inspect", effect: readOnly, role: odb.Admin, id: "inspectBackup", timeout: backupTime, limit: maxBackup, takes: "application/octet-stream", answer: api.InspectedBackup{}, handle: a.inspectBackup,
				summary: "Verify the backup in the request body and describe its contents. Nothing is stored.",
				headers: []param{{api.PassphraseHeader, "string", "the passphrase, percent-encoded", true}},
			},
		},
		a.statusRoutes(),
		a.supportRoutes(),
		a.backupScheduleRoutes(),
	)
}
