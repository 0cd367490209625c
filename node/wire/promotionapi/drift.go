package promotionapi

// DriftReport is a cluster's drift and the promotions that it no longer has.
type DriftReport struct {
	Drift
	Reverted []int64 `json:"reverted,omitempty" jsonschema:"revisions of the promotions that a revert or rollback has undone"`

	Reapplied []int64 `json:"reapplied,omitempty" jsonschema:"revisions of the promotions that were undone, and are active again"`
}

// DiscardRequest returns one definition or package to its promoted state.
type DiscardRequest struct {
	TargetID string       `json:"target_id" jsonschema:"as in the items of the drift"`
	Answers  MergeAnswers `json:"answers,omitzero"`
	DryRun   bool         `json:"dry_run,omitempty" jsonschema:"return the plan without applying it"`
	Digest   string       `json:"digest,omitempty" jsonschema:"reject the request unless the plan still has this digest"`
	Reason   string       `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
}
