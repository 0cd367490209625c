package client

import (
	"context"
	"net/http"

	"signalbox.internal/odb"
)

// Storage tells what the ODB keeps of the past and what of it can go. Role admin.
func (c *Client) Storage(ctx context.Context) (odb.Storage, error) {
	var out odb.Storage
	return out, c.get(ctx, path("odb", "storage"), nil, &out)
}

// RetentionChange is a retention as a request sets it: older programs do not know of runs.
type RetentionChange struct {
	HistoryDays      int  `json:"history_days" jsonschema:"days to retain change log revisions"`
	HistoryRevisions int  `json:"history_revisions" jsonschema:"maximum number of revisions to retain; the oldest are removed first"`
	AuditDays        int  `json:"audit_days" jsonschema:"days to retain audit log entries"`
	PackageVersions  int  `json:"package_versions" jsonschema:"number of recent versions to retain per package, even if unused"`
	RunDays          *int `json:"run_days,omitempty" jsonschema:"days to retain finished job runs; omit to leave unchanged"`
}

// SetRetention says how much of the past the ODB keeps.
func (c *Client) SetRetention(ctx context.Context, r odb.Retention) error {
	body, err := encode(r)
	if err != nil {
		return err
	}
	return c.call(ctx, request{method: http.MethodPut, path: path("odb", "storage"), body: body}, nil)
}

// FreeStorage removes what the retention lets go; the answer has it as spare.
func (c *Client) FreeStorage(ctx context.Context) (odb.Storage, error) {
	var out odb.Storage
	return out, c.post(ctx, path("odb", "storage", "free"), nil, &out)
}
