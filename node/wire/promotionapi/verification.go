package promotionapi

// The kinds of [VerifiedCalls] that do not count calls.
const (
	// KindWorkflow counts runs. Its failures are parked runs, and its rejections are failed runs.
	KindWorkflow = "workflow"
	// KindIntegration counts records. Its successes are written or skipped records.
	KindIntegration = "integration"
)

// Further reasons why an [CallVerification] has not passed. The first two are failures.
const (
	ReasonRunsFailed      = "runs_failed"      // too many workflow runs were parked or failed
	ReasonRecordsRejected = "records_rejected" // an integration rejected too many records
	ReasonRunsUnfinished  = "runs_unfinished"  // the result depends on runs that have no outcome yet
)
