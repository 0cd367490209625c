package upgradeapi

import (
	"time"

	"signalbox.internal/node/api/base"
)

// The states of the change of a node's program.
const (
	UpgradeNone      = "none"      // nobody has asked for one since the node was started
	UpgradeLeaving   = "leaving"   // the messages end that services work on
	UpgradeSwitching = "switching" // the new program starts; until it is ready the old one answers clients
	UpgradeMigrating = "migrating" // the new program serves and brings the ODB up to date
	UpgradeDone      = "done"      // the new program serves
	UpgradeFailed    = "failed"    // the old program serves on; see error
)

// Upgrade is the last change of the program that a node runs, while it ran.
type Upgrade struct {
	State      string        `json:"state" jsonschema:"none, leaving, switching, migrating, done or failed"`
	File       string        `json:"file,omitempty" jsonschema:"path of the new binary on the node's host"`
	From       string        `json:"from,omitempty" jsonschema:"version of the old binary"`
	To         string        `json:"to,omitempty" jsonschema:"version of the new binary"`
	Begun      time.Time     `json:"begun" jsonschema:"year 1 if there has been none"`
	Error      string        `json:"error,omitempty" jsonschema:"why the old binary is still serving, or why the ODB cannot be migrated"`
	Messages   int64         `json:"messages" jsonschema:"messages from files, queues and similar sources, and job runs, that the node's services are processing"`
	Migrations []string      `json:"migrations,omitempty" jsonschema:"ODB migrations that the new binary applies after it takes over"`
	Next       ProgramToCome `json:"next"`

	Work               *base.RunningWork `json:"work,omitempty" jsonschema:"running work, in the state leaving"`
	WorkTimeoutSeconds int64             `json:"work_timeout_seconds,omitempty" jsonschema:"how long the node waits for running work; absent if it interrupts that work"`
}

// ProgramToCome says what runs when the node is started the next time.
type ProgramToCome struct {
	Program string `json:"program,omitempty" jsonschema:"path used to start the node"`
	Manager string `json:"manager,omitempty" jsonschema:"systemd or another supervisor; empty if the node was started manually"`
	Same    bool   `json:"same" jsonschema:"that path already points to the new binary"`
}

// Over reports whether nothing happens any more.
func (u Upgrade) Over() bool {
	return u.State == UpgradeNone || u.State == UpgradeDone || u.State == UpgradeFailed
}

// BeginUpgrade asks for another program on a node's own box.
type BeginUpgrade struct {
	File           string `json:"file" jsonschema:"absolute path of the binary"`
	TimeoutSeconds int64  `json:"timeout_seconds,omitempty" jsonschema:"timeout for the new binary to become ready; 1 to 600, default 30"`

	WorkTimeoutSeconds int64 `json:"work_timeout_seconds,omitempty" jsonschema:"how long to wait for running work before the upgrade fails; 1 to 86400, default 300"`
	Interrupt          bool  `json:"interrupt,omitempty" jsonschema:"do not wait for running work other than requests; work that outlasts a node's drain_timeout is canceled and may run again"`
}
