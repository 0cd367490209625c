package upgradeapi

import (
	"time"

	"signalbox.internal/node/api/base"
)

// SignatureHeader carries the content of a binary's .minisig file, in base64.
const SignatureHeader = "X-Signature"

// The states of a cluster upgrade.
const (
	ClusterUpgradeNone        = "none"         // there has been none
	ClusterUpgradePreparing   = "preparing"    // the members fetch and check their binary
	ClusterUpgradeSwitching   = "switching"    // the members try the new binary, one at a time
	ClusterUpgradeFinishing   = "finishing"    // every member has passed; a rollback is no longer possible
	ClusterUpgradeRollingBack = "rolling_back" // the members return to their previous binary
	ClusterUpgradeDone        = "done"         // every member runs the new binary
	ClusterUpgradeRejected    = "rejected"     // it ended before any member switched
	ClusterUpgradeRolledBack  = "rolled_back"  // every member runs its previous binary again
	ClusterUpgradeFailed      = "failed"       // a member did not finish, or did not roll back
)

// The states of a member in a cluster upgrade. Each state that ends in "ing" is an instruction to
// the member, and the state after it says that the member has carried it out.
const (
	MemberPreparing  = "preparing" // fetches and checks its binary
	MemberPrepared   = "prepared"
	MemberTesting    = "testing" // starts a binary that needs a migration, without serving from it
	MemberTested     = "tested"
	MemberSwitching  = "switching" // switches to the new binary and waits until it is healthy
	MemberSwitched   = "switched"
	MemberConfirming = "confirming" // confirms that it is still healthy
	MemberConfirmed  = "confirmed"
	MemberFinishing  = "finishing" // makes the new binary permanent
	MemberDone       = "done"
	MemberReverting  = "reverting" // returns to its previous binary
	MemberReverted   = "reverted"
	MemberFailed     = "failed"  // see its error
	MemberSkipped    = "skipped" // the upgrade ended, and the member still runs its previous binary
	MemberRemoved    = "removed" // it was removed from the cluster during the upgrade
)

// ClusterUpgrade is the latest rolling upgrade of all nodes and witnesses.
type ClusterUpgrade struct {
	ID             string     `json:"id,omitempty"`
	State          string     `json:"state" jsonschema:"none, preparing, switching, finishing, rolling_back, done, rejected, rolled_back or failed"`
	By             string     `json:"by,omitempty" jsonschema:"account that started the upgrade"`
	Begun          time.Time  `json:"begun" jsonschema:"year 1 if there has been none"`
	Ended          *time.Time `json:"ended,omitempty"`
	AbortedBy      string     `json:"aborted_by,omitempty"`
	TimeoutSeconds int64      `json:"timeout_seconds" jsonschema:"timeout for each step of a member"`
	Driver         string     `json:"driver,omitempty" jsonschema:"node that coordinates the upgrade"`
	Error          string     `json:"error,omitempty" jsonschema:"why the upgrade stopped"`
	To             string     `json:"to,omitempty" jsonschema:"version of the new binaries; absent until a member has checked one"`
	Migrates       bool       `json:"migrates" jsonschema:"the new version migrates the ODB, so every member tests it before any member serves from it"`
	Committed      bool       `json:"committed" jsonschema:"every member has passed, and a rollback is no longer possible"`
	Interrupt      bool       `json:"interrupt,omitempty" jsonschema:"do not wait for running work other than requests; work that outlasts a node's drain_timeout is canceled and may run again"`

	Binaries []base.UpgradeBinary `json:"binaries"`
	Members  []UpgradeStep        `json:"members" jsonschema:"in upgrade order"`
}

// Over reports whether no upgrade is in progress.
func (u ClusterUpgrade) Over() bool { return u.State == ClusterUpgradeNone || u.Ended != nil }

// UpgradeStep is the progress of one member.
type UpgradeStep struct {
	Name     string    `json:"name"`
	ID       string    `json:"id"`
	Witness  bool      `json:"witness"`
	Platform string    `json:"platform"`
	From     string    `json:"from" jsonschema:"version before the upgrade"`
	Version  string    `json:"version" jsonschema:"version that the member last reported"`
	State    string    `json:"state" jsonschema:"preparing, prepared, testing, tested, switching, switched, confirming, confirmed, finishing, done, reverting, reverted, failed, skipped or removed"`
	Since    time.Time `json:"since" jsonschema:"when the member entered this state"`
	Received int64     `json:"received" jsonschema:"bytes of the binary that the member has fetched"`
	Waiting  string    `json:"waiting,omitempty" jsonschema:"why the member has not completed its step yet"`
	Error    string    `json:"error,omitempty"`

	Work *base.RunningWork `json:"work,omitempty" jsonschema:"running work that the member is waiting for, or that made it time out"`
}

// UpgradeMember is a node or witness, as it last described itself.
type UpgradeMember struct {
	Name     string `json:"name"`
	ID       string `json:"id"`
	Witness  bool   `json:"witness"`
	Version  string `json:"version" jsonschema:"empty if it is unknown"`
	Platform string `json:"platform" jsonschema:"such as linux/amd64; empty if it is unknown"`
	Obstacle string `json:"obstacle,omitempty" jsonschema:"why the member cannot be upgraded remotely"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the obstacle"`
}

// BeginClusterUpgrade is the request to start a cluster upgrade.
type BeginClusterUpgrade struct {
	Binaries       []string `json:"binaries" jsonschema:"SHA-256 hashes of binaries that were uploaded to this node, one for each platform in the cluster"`
	TimeoutSeconds int64    `json:"timeout_seconds,omitempty" jsonschema:"timeout for each step of a member; 10 to 3600, default 300"`
	Interrupt      bool     `json:"interrupt,omitempty" jsonschema:"do not wait for running work other than requests; work that outlasts a node's drain_timeout is canceled and may run again"`
}
