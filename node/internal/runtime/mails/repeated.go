package mails

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/internal/runtime/outcomes"
)

// origin shows which mails of a service resemble each other. It never proves that two are the same. Its strings
// are digests.
type origin struct {
	Envelope string `json:"envelope"` // the connection, the recipients, and an operator's correction of the input
	Position int    `json:"position"` // among the call's mails with that envelope
	Subject  string `json:"subject"`
}

// encode returns nil for the zero value.
func (o origin) encode() json.RawMessage {
	if o == (origin{}) {
		return nil
	}
	text, _ := json.Marshal(o) //nolint:errcheck // plain values
	return text
}

// earlierMails holds the mails of earlier attempts that no mail of this call has matched.
type earlierMails struct {
	mu        sync.Mutex
	unmatched map[string]earlierMail // by key; nil until they are read
}

type earlierMail struct {
	effect *outcomes.Effect
	origin origin
}

// group starts the keys of the mails that services send for the call's message.
func (t *Tracker) group() string {
	own := t.Attempt()
	return outcomes.Digest(own.Identity, strings.Join(own.Batch, " "))
}

// usesGroup reports whether new records get keys in the message's group. A node that has started without the ODB
// does not know whether every member can find them, unless it has stored such a key itself.
func (t *Tracker) usesGroup() bool { return t.IsUpgraded() || t.HasLocal(t.group()) }

// originOf must be called once for each mail.
func (t *Tracker) originOf(m mailoutcome.Mail) origin {
	identity, edited := t.Attempt().Identity, ""
	if input, isCorrection := t.correction(); isCorrection {
		edited = outcomes.Digest(string(input))
	}
	envelope := outcomes.Digest(identity, m.Connection, strings.Join(slices.Sorted(slices.Values(m.Recipients)), " "), edited)
	return origin{Envelope: envelope, Position: t.count(envelope), Subject: outcomes.Digest(identity, m.Subject)}
}

// findInGroup returns the record of the mail that r repeats, or else a new one with the key.
func (r *record) findInGroup(ctx context.Context, key string) (*outcomes.Effect, error) {
	t := r.tracker
	e, err := t.read(ctx, key, nil)
	if err != nil || !t.Attempt().Repeats {
		return e, err
	}
	all := &t.earlier
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.unmatched == nil {
		if all.unmatched, err = t.readEarlier(ctx); err != nil {
			return nil, err
		}
	}
	isCertain := true
	if !e.Exists() {
		e, isCertain = r.origin.match(all.unmatched)
	}
	if e == nil {
		return t.NewEffect(key), nil
	}
	delete(all.unmatched, e.Key)
	if !isCertain {
		return nil, r.askAgain(ctx, e)
	}
	r.useAnswer(ctx, e)
	return e, nil
}

// readEarlier returns the records of the message's group. Without the ODB, only a first attempt continues.
func (t *Tracker) readEarlier(ctx context.Context) (map[string]earlierMail, error) {
	group, err := t.ReadGroup(ctx, t.group())
	if err != nil {
		return nil, errUnchecked(err)
	}
	found := map[string]earlierMail{}
	for key, e := range group {
		m := earlierMail{effect: t.dropSucceeded(ctx, e)}
		if json.Unmarshal(m.effect.Origin, &m.origin) == nil {
			found[key] = m
		}
	}
	return found, nil
}

// isAmong reports whether an earlier mail has the same subject at the same position.
func (o origin) isAmong(earlier map[string]earlierMail) bool {
	for _, m := range earlier {
		if m.origin == o {
			return true
		}
	}
	return false
}

// match returns the unconfirmed or settled mail that a mail with other content may repeat, or nil. A confirmed one
// never matches. If an operator must say whether a settled mail is the same, isCertain is false.
func (o origin) match(earlier map[string]earlierMail) (found *outcomes.Effect, isCertain bool) {
	hasCounterpart := o.isAmong(earlier) // then it must not use up the question about a mail at another position
	for _, key := range slices.Sorted(maps.Keys(earlier)) {
		e, other := earlier[key].effect, earlier[key].origin
		if !e.Exists() || other.Envelope != o.Envelope {
			continue
		}
		hasPosition := other.Position == o.Position
		isSimilar := hasPosition || other.Subject == o.Subject && !hasCounterpart
		switch {
		case e.Asked && hasPosition:
			return e, true
		case !isSimilar, !e.IsOpen() && !e.Settled:
		case found == nil, hasPosition:
			found, isCertain = e, e.IsOpen() // an open record makes the mail wait
		}
	}
	return found, isCertain
}

// askAgain makes a settled mail an unknown outcome again, with the details of the mail that may repeat it.
func (r *record) askAgain(ctx context.Context, settled *outcomes.Effect) error {
	recipients := slices.DeleteFunc(slices.Clone(r.mail.Recipients), func(one string) bool { return !settled.Has(one) })
	r.effect = settled
	settled.Reset()
	settled.Asked = true
	if err := settled.LeaveUnknown(ctx, r.describe(recipients)); err != nil {
		return err
	}
	err := mailoutcome.Unknown(r.mail.Connection)
	err.Message = r.mail.Connection + ": " + mailoutcome.MayRepeat
	return err
}

// useAnswer ends the effect of an operator's answer to [record.askAgain]. A later attempt can have another mail at
// that position.
func (r *record) useAnswer(ctx context.Context, e *outcomes.Effect) {
	if e.IsClosed() && e.Asked {
		e.Asked, e.Settled, e.Origin = false, false, r.origin.encode()
		e.Save(ctx, 0)
	}
}
