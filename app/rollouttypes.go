package app

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/rehearsalapi"
)

// Rollout is a promotion or a binary upgrade of several clusters in waves. The page runs it and
// stores each step here, so that it can continue after a restart. It contains no secrets and no
// message content.
type Rollout struct {
	ID             string          `json:"id" jsonschema:"assigned by the app"`
	Version        int64           `json:"version" jsonschema:"incremented by each update; an update that is based on another version is a conflict"`
	Created        time.Time       `json:"created" jsonschema:"assigned by the app"`
	Name           string          `json:"name" jsonschema:"also the reason in each cluster's history"`
	ObserveSeconds int             `json:"observe_seconds" jsonschema:"how long each cluster is observed after its change"`
	Source         *RolloutSource  `json:"source,omitempty" jsonschema:"what is promoted; absent for a binary upgrade"`
	Binaries       []RolloutBinary `json:"binaries,omitempty" jsonschema:"the binaries of an upgrade"`
	Reverting      bool            `json:"reverting,omitempty" jsonschema:"a revert has started, so the promotion cannot continue"`
	Targets        []RolloutTarget `json:"targets"`

	AllowUnverified bool `json:"allow_unverified,omitempty" jsonschema:"continue after a cluster whose calls were not verified"`
	Rehearse        bool `json:"rehearse,omitempty" jsonschema:"rehearse before each cluster is changed, and stop at a difference or partial result that the user has not accepted"`
	Aborted         bool `json:"aborted,omitempty" jsonschema:"the user has skipped the remaining clusters after a rehearsal"`
}

// RolloutSource identifies the definitions that a rollout promotes.
type RolloutSource struct {
	Cluster  string   `json:"cluster" jsonschema:"ID of the cluster"`
	Revision int64    `json:"revision"`
	Keys     []string `json:"keys" jsonschema:"kind/name of each selected definition or package; empty for the whole cluster"`
	Drift    []string `json:"drift,omitempty" jsonschema:"for a copy back, which is not recorded as a promotion: the local changes, as KIND/NAME/FIELD or package/NAME"`
}

// RolloutExport is what every cluster of a promotion receives, so that a pending one does not need the source.
type RolloutExport struct {
	Revision  int64                      `json:"revision" jsonschema:"of the source"`
	Request   promotionapi.MergeRequest  `json:"request" jsonschema:"without answers"`
	Variables map[string]json.RawMessage `json:"variables,omitempty" jsonschema:"specs of the source's variables by name, each with an empty value of the same type"`
	Warnings  []string                   `json:"warnings,omitempty"`
}

// RolloutBinary pins a binary at its first upload, so that every cluster receives the same one.
type RolloutBinary struct {
	Name     string `json:"name" jsonschema:"file name"`
	SHA256   string `json:"sha256,omitempty"`
	Platform string `json:"platform,omitempty"`
}

// RolloutChoice is the answer to one item of a cluster's plan.
type RolloutChoice struct {
	Answer   string `json:"answer" jsonschema:"take, keep or skip"`
	Section  string `json:"section" jsonschema:"where the review shows the item: conflicts, changes or retained"`
	Revision int64  `json:"revision" jsonschema:"of the cluster at the review; take is valid only for this revision"`
}

// RolloutTarget is the progress of a rollout on one cluster.
type RolloutTarget struct {
	Cluster  string   `json:"cluster" jsonschema:"ID of the cluster"`
	Name     string   `json:"name" jsonschema:"shown if the cluster is removed from the list"`
	Wave     int      `json:"wave" jsonschema:"lower numbers run first"`
	State    string   `json:"state" jsonschema:"pending, rehearsing, stopped (by its rehearsal), applying, observing, unverified, done, failed, skipped or rolled_back"`
	Detail   string   `json:"detail,omitempty" jsonschema:"why the cluster is pending or has failed"`
	Baseline []string `json:"baseline,omitempty" jsonschema:"the findings that the cluster had before an upgrade"`
	Before   *int64   `json:"before,omitempty" jsonschema:"the cluster's revision before the promotion"`
	Revision int64    `json:"revision,omitempty" jsonschema:"the revision that the promotion created"`
	Upgrade  string   `json:"upgrade,omitempty" jsonschema:"ID of the cluster's latest upgrade before this one"`
	Changed  bool     `json:"changed,omitempty" jsonschema:"the change is complete, so only the observation remains"`

	Excluded   bool                         `json:"excluded,omitempty" jsonschema:"the last review deselected this cluster"`
	Choices    map[string]RolloutChoice     `json:"choices,omitempty" jsonschema:"the answers of this cluster's last review, by item ID"`
	Retained   []string                     `json:"retained,omitempty" jsonschema:"IDs of the items that this cluster's plan does not copy, except site fields"`
	Untested   []string                     `json:"untested,omitempty" jsonschema:"IDs of the items that this cluster retains and a later wave is the first to receive"`
	Checkpoint string                       `json:"checkpoint,omitempty" jsonschema:"of a verification that has no result yet"`
	Result     string                       `json:"result,omitempty" jsonschema:"of the verification: passed, failed or not_verified"`
	Reason     string                       `json:"reason,omitempty" jsonschema:"the cluster's code for why the verification has not passed"`
	Verified   int64                        `json:"verified,omitempty" jsonschema:"the revision that is verified; after an empty plan, that of the latest promotion"`
	Inherited  bool                         `json:"inherited,omitempty" jsonschema:"a verification has failed because of an earlier promotion"`
	Calls      []promotionapi.VerifiedCalls `json:"calls,omitempty" jsonschema:"the most relevant counts of the verification"`

	Rehearsal         *rehearsalapi.Summary `json:"rehearsal,omitempty" jsonschema:"the verdict and counts of the latest rehearsal; its examples stay on the cluster"`
	RehearsalAccepted bool                  `json:"rehearsal_accepted,omitempty" jsonschema:"the user has accepted the rehearsal's differences, or that it has no result"`
	RehearsalSkipped  string                `json:"rehearsal_skipped,omitempty" jsonschema:"why the cluster could not rehearse: forbidden, or older if an earlier release has stored it"`
}
