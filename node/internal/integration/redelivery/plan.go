package redelivery

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/integration/fingerprint"
	"signalbox.internal/node/internal/runtime/ledger"
	"signalbox.internal/node/wire/integrations"
)

// situation is what decides whether an integration must deliver input again.
type situation struct {
	ledger.Deliveries
	keyed      fingerprint.Keyed
	source     string    // as in [integrations.AffectedInputs.Source]
	canReplay  bool      // the node can deliver the source's input again
	updated    time.Time // when the integration was last changed
	restoredAt time.Time
	hasAllKeys bool // the step changed has delivered each of its keys since the last change or restore
}

// plan lists the inputs from the oldest affected one to the newest.
type plan struct {
	reason   string // empty if there is nothing to deliver
	inputs   []ledger.DeliveredInput
	restored bool // the inputs between the backup and the restore are missing
}

// isComplete reports whether each input replaces all earlier ones.
func (s situation) isComplete() bool { return !s.keyed.Retains || s.source == integrations.SourceJob }

// differs reports whether a version with these digests gives a target something else than the current one.
func (s situation) differs(digests []string) bool {
	return slices.ContainsFunc(s.keyed.Digests, func(d string) bool { return !slices.Contains(digests, d) })
}

func (s situation) isCurrent(in ledger.DeliveredInput) bool {
	return !s.differs(in.Targets) || !s.differs(in.Accepted)
}

func (s situation) isAffected(in ledger.DeliveredInput) bool {
	hasOtherValues := in.Wrote && s.differs(in.Targets) || slices.ContainsFunc(in.Resent, s.differs)
	return hasOtherValues && s.differs(in.Accepted)
}

func (s situation) predatesRestore(in ledger.DeliveredInput) bool {
	return in.Age < s.restoredAt.UnixMicro()
}

// lacksInputs reports whether the original cluster may have processed inputs that the list does not have.
func (s situation) lacksInputs() bool {
	existed := s.updated.Before(s.restoredAt) || !s.Since.IsZero() || slices.ContainsFunc(s.Inputs, s.predatesRestore)
	return s.restoredAt.After(s.Restored) && s.restoredAt.After(s.Since) && existed
}

func (s situation) replacesEarlier(in ledger.DeliveredInput) bool {
	retainsRows := in.Partial || in.Rejects && s.source != integrations.SourceJob
	return s.isComplete() && in.Done && !retainsRows
}

// relevant omits the inputs that a complete one has replaced.
func (s situation) relevant() []ledger.DeliveredInput {
	for i, in := range slices.Backward(s.Inputs) {
		if s.replacesEarlier(in) {
			return s.Inputs[i:]
		}
	}
	return s.Inputs
}

// affected returns the reason and the inputs without regard to a restore. A version counts as undone if the current one
// has preceded it. After any other change, the next input ends the question, so that an ordinary edit leaves none.
func (s situation) affected() (reason string, inputs []ledger.DeliveredInput) {
	inputs = s.relevant()
	if first := slices.IndexFunc(s.Inputs, s.isCurrent); first >= 0 {
		reason, inputs = integrations.AffectedUndone, s.Inputs[max(first, len(s.Inputs)-len(inputs)):]
	} else if s.source != integrations.SourceMessage {
		reason, inputs = integrations.AffectedChanged, lastSeries(inputs)
	}
	oldest := slices.IndexFunc(inputs, func(in ledger.DeliveredInput) bool {
		return s.isAffected(in) && (in.Done || reason == integrations.AffectedUndone) // an edit often precedes a resend
	})
	if reason == "" || oldest < 0 {
		return "", nil
	}
	inputs = slices.Clone(inputs[oldest:])
	if reason == integrations.AffectedChanged || s.isComplete() {
		inputs[0].Omitted = 0
	}
	return reason, inputs
}

// lastSeries returns the consecutive inputs at the end that have equal targets.
func lastSeries(inputs []ledger.DeliveredInput) []ledger.DeliveredInput {
	for i := len(inputs) - 1; i > 0; i-- {
		if inputs[i].Omitted > 0 || !slices.Equal(inputs[i].Targets, inputs[i-1].Targets) {
			return inputs[i:]
		}
	}
	return inputs
}

// isRepaired reports whether later input has replaced all that the targets have.
func (s situation) isRepaired() bool {
	if len(s.Inputs) == 0 {
		return false
	}
	newest := s.Inputs[len(s.Inputs)-1]
	if !newest.Done || !s.isCurrent(newest) || s.isAffected(newest) || s.predatesRestore(newest) {
		return false
	}
	return s.hasAllKeys || s.replacesEarlier(newest)
}

func (s situation) plan() (p plan) {
	if len(s.keyed.Digests) == 0 || s.isRepaired() {
		return p
	}
	p.reason, p.inputs = s.affected()
	if !s.lacksInputs() {
		return p
	}
	p.restored = slices.ContainsFunc(p.inputs, s.predatesRestore)
	isReplaced := s.isComplete() && slices.ContainsFunc(s.relevant(), func(in ledger.DeliveredInput) bool { return in.Done && !s.predatesRestore(in) })
	if !p.restored && !isReplaced && s.canReplay && s.source != integrations.SourceMessage {
		p.restored, p.inputs = true, slices.DeleteFunc(slices.Clone(s.Inputs), s.predatesRestore)
	}
	if p.restored {
		p.reason = integrations.AffectedRestored
	}
	return p
}

// isManual reports whether only the input's sender can carry out a plan.
func (s situation) isManual(p plan) bool {
	switch {
	case !s.canReplay:
		return true
	case s.source == integrations.SourceJob:
		return false
	case p.restored: // the backup lacks later inputs, their order, corrections and changes of the mapping
		return true
	case slices.ContainsFunc(p.inputs, func(in ledger.DeliveredInput) bool { return in.Corrected }):
		return true
	case s.source == integrations.SourceMessage:
		return false
	}
	// A replay of a sample would remove rows. One of a current file would reject the same records again.
	return s.keyed.Mirrors && slices.ContainsFunc(p.inputs, func(in ledger.DeliveredInput) bool { return in.Partial || in.Rejects && s.isCurrent(in) })
}

func (s situation) question(p plan) integrations.UnconfirmedKeys {
	affected := &integrations.AffectedInputs{Source: s.source, Manual: s.isManual(p), Items: []integrations.AffectedInput{}}
	for _, in := range p.inputs {
		affected.Omitted += in.Omitted
		affected.Items = append(affected.Items, integrations.AffectedInput{File: in.File, CID: in.CID, At: in.Started, Affected: s.isAffected(in)})
	}
	q := integrations.UnconfirmedKeys{Reason: p.reason, Since: s.updated, Targets: s.keyed.Names, Inputs: affected}
	if p.restored {
		q.Since = s.restoredAt
	}
	q.ID = fmt.Sprintf("%.6x", sha256.Sum256(fmt.Append(nil, "inputs", s.keyed.Digests, q.Since.UnixMilli())))
	return q
}
