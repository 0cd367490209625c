package placementapi

// RetentionChange is a retention as a request sets it, in which runs are optional.
type RetentionChange struct {
	HistoryDays      int  `json:"history_days" jsonschema:"days to retain change log revisions"`
	HistoryRevisions int  `json:"history_revisions" jsonschema:"maximum number of revisions to retain; the oldest are removed first"`
	AuditDays        int  `json:"audit_days" jsonschema:"days to retain audit log entries"`
	PackageVersions  int  `json:"package_versions" jsonschema:"number of recent versions to retain per package, even if unused"`
	RunDays          *int `json:"run_days,omitempty" jsonschema:"days to retain finished runs of jobs and workflows; omit to leave unchanged"`
}
