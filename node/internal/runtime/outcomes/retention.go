package outcomes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	unrecordedWrite = message.Template{
		Code: "resend_unrecorded_write",
		Text: "it failed after an unconfirmed device write that has no record, so a resend sends its writes again, but none of those inside a completed or settled ctx.once",
	}
	resultsExpired = message.Template{
		Code: "resend_results_expired",
		Text: "if its service uses ctx.once, the results may have expired, and a resend then repeats those operations",
	}
)

// Failures also finds the failed files that the message log does not list.
type Failures interface {
	Messages
	FailedFiles(ctx context.Context) func(channelID, messageID string) bool
}

// failedFiles returns a function that reports whether a message may be a failed file. The message's identity
// reveals its channel.
func (s *Store) failedFiles(ctx context.Context, log Failures) func(messageRef) bool {
	var channels []string
	if snap := s.snapshot.Load(); snap != nil {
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
func (s *Store) Prune(ctx context.Context, log Failures, isOpen func(ctx context.Context, run string) bool) error {
	if since, err := smallstate.ResultsRetainedSince.Read(ctx, s.cfg.ODB); err == nil && since.Value == "" {
		if err := smallstate.ResultsRetainedSince.Write(ctx, s.cfg.ODB, s.cfg.Now().Format(time.RFC3339)); err != nil {
			return err
		}
	}
	var unresolved map[string]bool // by correlation ID
	var failure error
	isFailedFile := s.failedFiles(ctx, log)
	isNeeded := func(m messageRef) bool { return unresolved[m.CID] || isFailedFile(m) }
	err := s.scan(ctx, ReservedPrefix, "", func(o odb.Once) bool {
		d := detailsOf(o)
		if o.State != odb.OnceDone || d.At.IsZero() || s.cfg.Now().Sub(d.At) < DefaultKeep {
			return true
		}
		if s.awaitsOnce(ctx, d.Once) || slices.ContainsFunc(d.Messages, func(m messageRef) bool { return m.Run != "" && isOpen(ctx, m.Run) }) {
			return true
		}
		if unresolved == nil {
			unresolved, failure = unresolvedCIDs(ctx, log)
		}
		if failure == nil && !slices.ContainsFunc(d.Messages, isNeeded) {
			failure = s.change(ctx, deletion(o))
		}
		return failure == nil
	})
	if errors.Is(failure, errIncomplete) || odb.KindOf(failure) == odb.Conflict {
		return err
	}
	return errors.Join(err, failure)
}

// awaitsOnce reports whether a key of ctx.once may still need a decision.
func (s *Store) awaitsOnce(ctx context.Context, key string) bool {
	if key == "" {
		return false
	}
	o, err := s.get(ctx, key)
	return err != nil || o.State == odb.OnceLost
}

func unresolvedCIDs(ctx context.Context, log Messages) (map[string]bool, error) {
	set := map[string]bool{}
	return set, eachUnresolved(ctx, log, "", func(m messageapi.Message) {
		for _, cid := range correlationIDs(m) {
			set[cid] = true
		}
	})
}

// CheckResend returns an error if m waits for a decision about a device write, or in bulk about an effect. Otherwise,
// the warning says what a resend may do a second time. bulk means that a filter has selected m.
func (s *Store) CheckResend(ctx context.Context, m messageapi.Message, bulk bool) (warning *message.Notice, err error) {
	ctx, cancel := context.WithTimeout(ctx, odbWait)
	defer cancel()
	unknown, err := s.unknownOf(ctx, m)
	write, effect := firstOf(unknown, isWrite), firstOf(unknown, isEffect)
	switch {
	case write.Key != "":
		return nil, fmt.Errorf("the device may have executed its write; check the device, then settle or release the unknown outcome %s", write.Key)
	case err != nil && m.Status == http.StatusFailedDependency:
		return nil, fmt.Errorf("cannot check whether it has a write with an unknown outcome; try again when the ODB is available: %w", err)
	case bulk && effect.Key != "": // after an error, the call itself holds the effect back
		d := detailsOf(effect)
		doubt := cmp.Or(s.questionOf(&d).Doubt, "its write may have taken effect; check the remote system")
		return nil, fmt.Errorf("%s, then settle or release the unknown outcome %s", doubt, effect.Key)
	}
	if s.failedOnWrite(ctx, m, effect.Key != "") && !s.hasWrites(ctx, m) {
		if bulk {
			return nil, unrecordedWrite.New().Extended("; check the device, then resend it by its ID")
		}
		return unrecordedWrite.New(), nil
	}
	return s.expiryWarning(ctx, m), nil
}

// failedOnWrite reports whether a message, of any release, failed after an unconfirmed device write. The error of an
// effect has the same status and code, but its record names the message until that is resolved.
func (s *Store) failedOnWrite(ctx context.Context, m messageapi.Message, awaitsEffect bool) bool {
	if statesUnconfirmedWrite(m.Error) {
		return true
	}
	isUnconfirmed := m.Status == http.StatusFailedDependency && m.Code == service.CodeOutgoing
	return isUnconfirmed && !awaitsEffect && !m.Resolved && !s.hasEffect(ctx, m)
}

// hasEffect reports whether the record of an effect names a message. It returns false if it cannot read all of them.
func (s *Store) hasEffect(ctx context.Context, m messageapi.Message) (found bool) {
	ctx, cancel := context.WithTimeout(ctx, odbWait/2) // the other checks need the rest
	defer cancel()
	_ = s.scan(ctx, effectPrefix, "", func(o odb.Once) bool {
		found = namesMessage(detailsOf(o).Messages, m)
		return !found
	})
	return found
}

func (s *Store) hasWrites(ctx context.Context, m messageapi.Message) bool {
	all, _ := s.knownWrites(ctx, math.MaxInt)
	for _, o := range all {
		if d := detailsOf(o); (!d.Send || d.Held != "") && namesMessage(d.Messages, m) {
			return true
		}
	}
	return false
}

func (s *Store) expiryWarning(ctx context.Context, m messageapi.Message) *message.Notice {
	if s.cfg.Now().Sub(m.At) < DefaultKeep {
		return nil
	}
	if mark, err := smallstate.ResultsRetainedSince.Read(ctx, s.cfg.ODB); err == nil {
		if since, err := time.Parse(time.RFC3339, mark.Value); err == nil && m.At.After(since) {
			return nil
		}
	}
	return resultsExpired.New()
}
