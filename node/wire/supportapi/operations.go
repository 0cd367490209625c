// Package supportapi declares the admin operations for support bundles, node settings and profiles.
package supportapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListSupportParts is GET /support/parts.
var ListSupportParts = wire.Op[wire.None, api.List[SupportPart]]{
	ID:      "listSupportParts",
	Method:  http.MethodGet,
	Path:    "/support/parts",
	Role:    odb.Admin,
	Summary: "List the parts of the support bundle.",
}

// BundleInput is the input of [Support].
type BundleInput struct {
	Without []string `query:"without" help:"exclude this part; may be repeated"`
}

// Support is GET /support.
var Support = wire.Op[BundleInput, wire.Raw]{
	ID:      "support",
	Method:  http.MethodGet,
	Path:    "/support",
	Role:    odb.Admin,
	Media:   "application/zip",
	Timeout: 2 * time.Minute,
	Audit:   wire.AuditReads,
	Summary: "Download a support bundle with diagnostics from all responding nodes. It contains no secrets or message content.",
}

// ListNodeSettings is GET /nodes/{name}/settings.
var ListNodeSettings = wire.Op[wire.Name, api.List[NodeSetting]]{
	ID:      "listNodeSettings",
	Method:  http.MethodGet,
	Path:    "/nodes/{name}/settings",
	Role:    odb.Admin,
	Summary: "List the settings that a node was started with, and the source of each. Credentials are hidden.",
}

// ProfileInput is the input of [Profile].
type ProfileInput struct {
	Name    string `path:"name"`
	Kind    string `query:"kind" help:"cpu (default), heap, allocs or goroutine"`
	Seconds int64  `query:"seconds" help:"CPU profile duration; default 10, at most 60"`
}

// Profile is GET /nodes/{name}/profile.
var Profile = wire.Op[ProfileInput, wire.Raw]{
	ID:      "profile",
	Method:  http.MethodGet,
	Path:    "/nodes/{name}/profile",
	Role:    odb.Admin,
	Media:   "application/octet-stream",
	Timeout: 2 * time.Minute,
	Audit:   wire.AuditReads,
	Summary: "Download a profile of a node's process for go tool pprof.",
}
