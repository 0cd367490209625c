package outcomes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/internal/platform/record"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Failures also finds the failed files that the message log does not list.
type Failures interface {
	Messages
	FailedFiles(ctx context.Context) func(channelID, messageID string) bool
}

// failedFiles returns a function that reports whether a message may be a failed file. The message's identity
// reveals its channel.
func (l *Ledger) failedFiles(ctx context.Context, log Failures) func(messageRef) bool {
	var channels []string
	if snap := l.snapshot.Load(); snap != nil {
		for _, ch := range odb.Each[*odb.ChannelSpec](snap) {
			if ch.S.Transport == "file" {
				channels = append(channels, ch.ID)
			}
		}
	}
	isFailed := log.FailedFiles(ctx)
	return func(m messageRef) bool {
		id := cmp.Or(m.File, m.Source)
		return slices.ContainsFunc(channels, func(channel string) bool { return digest(channel, id) == m.Identity && isFailed(channel, id) })
	}
}

// Prune deletes the results and confirmed writes that no unresolved message or open run needs. It spares those of the
// last week, whose messages may still be queued, and deletes nothing while a node does not respond.
func (l *Ledger) Prune(ctx context.Context, log Failures, runs Runs) error {
	if l.admit(ctx) != nil {
		return nil //nolint:nilerr // nothing is retained in the ODB before the upgrade has finished
	}
	if since, err := record.ResultsRetainedSince.Read(ctx, l.cfg.Store); err == nil && since.Value == "" {
		if err := record.ResultsRetainedSince.Write(ctx, l.cfg.Store, l.cfg.Now().Format(time.RFC3339)); err != nil {
			return err
		}
	}
	var unresolved map[string]bool // by correlation ID
	var failure error
	isFailedFile := l.failedFiles(ctx, log)
	isNeeded := func(m messageRef) bool { return unresolved[m.CID] || isFailedFile(m) }
	err := l.scan(ctx, ReservedPrefix, "", func(o odb.Once) bool {
		d := detailsOf(o)
		if o.State != odb.OnceDone || d.At.IsZero() || l.cfg.Now().Sub(d.At) < DefaultKeep {
			return true
		}
		if l.awaitsOnce(ctx, d.Once) || slices.ContainsFunc(d.Messages, func(m messageRef) bool { return m.inOpenRun(ctx, runs) }) {
			return true
		}
		if unresolved == nil {
			unresolved, failure = unresolvedCIDs(ctx, log)
		}
		if failure == nil && !slices.ContainsFunc(d.Messages, isNeeded) {
			failure = l.change(ctx, deletion(o))
		}
		return failure == nil
	})
	if errors.Is(failure, errIncomplete) || odb.KindOf(failure) == odb.Conflict {
		return err
	}
	return errors.Join(err, failure)
}

// awaitsOnce reports whether a key of ctx.once may still need a decision.
func (l *Ledger) awaitsOnce(ctx context.Context, key string) bool {
	if key == "" {
		return false
	}
	o, err := l.get(ctx, key)
	return err != nil || o.State == odb.OnceLost
}

func unresolvedCIDs(ctx context.Context, log Messages) (map[string]bool, error) {
	set := map[string]bool{}
	return set, eachUnresolved(ctx, log, "", func(m api.Message) {
		for _, cid := range correlationIDs(m) {
			set[cid] = true
		}
	})
}

// CheckResend returns an error if m waits for a decision about a device write, or in bulk about a mail. Otherwise,
// the warning says what a resend may do a second time. bulk means that a filter has selected m.
func (l *Ledger) CheckResend(ctx context.Context, m api.Message, bulk bool) (warning string, err error) {
	ctx, cancel := context.WithTimeout(ctx, odbWait)
	defer cancel()
	switch key, err := l.unknownOf(ctx, m, isWrite); {
	case key != "":
		return "", fmt.Errorf("the device may have executed its write; check the device, then settle or release the unknown outcome %s", key)
	case err != nil && m.Status == http.StatusFailedDependency:
		return "", fmt.Errorf("cannot check whether it has a write with an unknown outcome; try again when the ODB is available: %w", err)
	}
	if bulk && m.Code == CodeUnknown {
		if key, _ := l.unknownOf(ctx, m, isMail); key != "" {
			return "", fmt.Errorf("its write may have taken effect; check the remote system, then settle or release the unknown outcome %s", key)
		}
	}
	if bulk && mailoutcome.IsUnknown(m.Error) {
		if key, _ := l.unknownOf(ctx, m, isMail); key != "" { // after an error, the call itself holds the mail back
			return "", fmt.Errorf("its mail or HL7 message may have been sent; check whether it has arrived, then settle or release the unknown outcome %s", key)
		}
	}
	if failedOnWrite(m) && !l.hasWrites(ctx, m) {
		if bulk {
			return "", errors.New(unrecordedWarning + "; check the device, then resend it by its ID")
		}
		return unrecordedWarning, nil
	}
	return l.expiryWarning(ctx, m), nil
}

const unrecordedWarning = "it failed after an unconfirmed device write that has no record, so a resend sends its writes again, but none of those inside a completed or settled ctx.once"

// failedOnWrite reports whether a message, of any release, failed after an unconfirmed device write.
func failedOnWrite(m api.Message) bool {
	isUnconfirmed := m.Status == http.StatusFailedDependency && m.Code == service.CodeOutgoing
	return isUnconfirmed && !mailoutcome.IsUnknown(m.Error) || strings.Contains(m.Error, "may have executed the write")
}

func (l *Ledger) hasWrites(ctx context.Context, m api.Message) bool {
	all, _ := l.knownWrites(ctx, math.MaxInt)
	cids := correlationIDs(m)
	for _, o := range all {
		if d := detailsOf(o); (!d.Send || d.Held != "") && slices.ContainsFunc(d.Messages, func(r messageRef) bool { return slices.Contains(cids, r.CID) && r.matches(m) }) {
			return true
		}
	}
	return false
}

func (l *Ledger) expiryWarning(ctx context.Context, m api.Message) string {
	if l.cfg.Now().Sub(m.At) < DefaultKeep {
		return ""
	}
	if mark, err := record.ResultsRetainedSince.Read(ctx, l.cfg.Store); err == nil {
		if since, err := time.Parse(time.RFC3339, mark.Value); err == nil && m.At.After(since) {
			return ""
		}
	}
	return "if its service uses ctx.once, the results may have expired, and a resend then repeats those operations"
}
