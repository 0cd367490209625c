package rolling

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

// upgradeState is the coordinator's record of the latest upgrade. Members read their instructions
// from it. Two releases share it during an upgrade, so fields can only be added.
type upgradeState struct {
	upgradeapi.ClusterUpgrade
	// EarlierCommit is the ID of the last committed upgrade before this one, for a member that
	// missed its end.
	EarlierCommit string `json:"earlier_commit,omitempty"`
	// Outputs is separate from the errors, because not every role may read a node's log.
	Outputs []failureOutput `json:"outputs,omitempty"`
}

// failureOutput is the [report.Output] that belongs to a member's error.
type failureOutput struct {
	Member string `json:"member"` // name
	Error  string `json:"error"`
	Output string `json:"output"`
}

// withOutput returns the upgrade with each output appended to its error.
func (u upgradeState) withOutput() upgradeapi.ClusterUpgrade {
	all := u.ClusterUpgrade
	all.Members = slices.Clone(all.Members)
	for _, o := range u.Outputs {
		if i := slices.IndexFunc(all.Members, func(s upgradeapi.UpgradeStep) bool { return s.Name == o.Member && s.Error == o.Error }); i >= 0 {
			all.Members[i].Error += o.Output
		}
		reason := o.Member + ": " + o.Error
		if rest, ok := strings.CutPrefix(all.Error, reason); ok {
			all.Error = reason + o.Output + rest
		}
	}
	return all
}

func loadUpgrade(ctx context.Context, marks odb.Marks) (upgradeState, time.Time, error) {
	u := upgradeState{ClusterUpgrade: upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeNone, Binaries: []base.UpgradeBinary{}, Members: []upgradeapi.UpgradeStep{}}}
	at, err := upgradeRecord.load(ctx, marks, &u)
	return u, at, err
}

// lastCommit returns the ID of the last upgrade that was committed, or "".
func (u upgradeState) lastCommit() string {
	if u.Committed {
		return u.ID
	}
	return u.EarlierCommit
}

// instruction returns the state of a member while the upgrade is in progress, or "".
func (u upgradeState) instruction(id string) string {
	i := slices.IndexFunc(u.Members, func(s upgradeapi.UpgradeStep) bool { return s.ID == id })
	if i < 0 || u.Over() {
		return ""
	}
	return u.Members[i].State
}

func (u upgradeState) binaryFor(platform string) (base.UpgradeBinary, bool) {
	i := slices.IndexFunc(u.Binaries, func(b base.UpgradeBinary) bool { return b.Platform == platform })
	if i < 0 {
		return base.UpgradeBinary{}, false
	}
	return u.Binaries[i], true
}

// report is what a member says about itself, in a mark that only it writes. As for [upgradeState],
// fields can only be added.
type report struct {
	Version  string         `json:"version"`
	Platform string         `json:"platform"`
	Obstacle string         `json:"obstacle,omitempty"`
	Cause    *message.Cause `json:"cause,omitempty"` // of Obstacle
	// CountsWork is always true. Without it, the previous release reports the member's work as unknown.
	CountsWork bool `json:"counts_work,omitempty"`

	Upgrade  string `json:"upgrade,omitempty"` // ID of the upgrade that the other fields refer to
	Done     string `json:"done,omitempty"`    // the instruction that the member has carried out
	Waiting  string `json:"waiting,omitempty"`
	Error    string `json:"error,omitempty"`
	Output   string `json:"output,omitempty"` // excerpt of the binary's output, as a suffix for Error
	Received int64  `json:"received,omitempty"`
	To       string `json:"to,omitempty"` // version of the prepared binary
	Migrates bool   `json:"migrates,omitempty"`

	Work *base.RunningWork `json:"work,omitempty"` // what the member is waiting for; never together with Error
}

func (r report) equal(other report) bool {
	sameWork := r.Work.Equal(other.Work)
	r.Work = other.Work
	return sameWork && r == other
}

const (
	// The texts of a report are limited, in bytes, so that it fits into a mark.
	maxReason = 400
	maxError  = 1050 // for Error and Output together
)

// readReport returns a member's report, which is empty if the member never wrote one.
func readReport(ctx context.Context, marks odb.Marks, id string) (report, error) {
	var r report
	if _, err := smallstate.UpgradeReport.For(id).Load(ctx, marks, &r); err != nil {
		return r, fmt.Errorf("read the upgrade report of member %s: %w", id, err)
	}
	return r, nil
}

// writeReport stores a member's report if it has changed.
func writeReport(ctx context.Context, marks odb.Marks, id string, r report) error {
	r.Obstacle, r.Waiting, r.Error = reportText(r.Obstacle, maxReason), reportText(r.Waiting, maxReason), reportText(r.Error, maxError)
	r.Output = reportText(r.Output, maxError-len(r.Error))
	if stored, err := readReport(ctx, marks, id); err != nil || stored.equal(r) {
		return err
	}
	return smallstate.UpgradeReport.For(id).Save(ctx, marks, r)
}

// reportText truncates a text and replaces unprintable characters, so that JSON at most doubles it.
func reportText(text string, limit int) string {
	return textlimit.Prefix(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text), limit)
}
