package outcomes

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// mailOrigin shows which mails of a service resemble each other. It never proves that two are the same. Its strings
// are digests.
type mailOrigin struct {
	Envelope string `json:"envelope"` // the connection, the recipients, and an operator's correction of the input
	Position int    `json:"position"` // among the call's mails with that envelope
	Subject  string `json:"subject"`
}

// earlierMails holds the mails of earlier attempts that no mail of this call has matched.
type earlierMails struct {
	mu        sync.Mutex
	unmatched map[string]odb.Once // by key; nil until they are read
}

// mailGroup starts the keys of the mails that services send for the call's message.
func (t *Tracker) mailGroup() string {
	return mailPrefix + digest(t.message.Identity, strings.Join(t.batch(), " "))
}

// usesMailGroup reports whether new records get keys in the message's group. A node that has started without the ODB
// does not know whether every member can find them, unless it has stored such a key itself.
func (t *Tracker) usesMailGroup() bool {
	return t.ledger.groupsMails.Load() || len(t.ledger.outbox.withPrefix(t.mailGroup())) > 0
}

// originOf must be called once for each mail.
func (t *Tracker) originOf(m mailoutcome.Mail) mailOrigin {
	edited := ""
	if t.isCorrection() {
		edited = digest(string(t.root.Exchange.Correction.Edited))
	}
	o := mailOrigin{
		Envelope: digest(t.message.Identity, m.Connection, strings.Join(slices.Sorted(slices.Values(m.Recipients)), " "), edited),
		Subject:  digest(t.message.Identity, m.Subject),
	}
	t.update(func() {
		o.Position = t.mails.equal[o.Envelope]
		t.mails.equal[o.Envelope]++
	})
	return o
}

// findServiceMail gives r a key in its message's group, and returns the record of the mail that r repeats, if any.
func (t *Tracker) findServiceMail(ctx context.Context, r *mailRecord) (odb.Once, error) {
	r.Key = t.mailGroup() + strings.TrimPrefix(r.Key, mailPrefix)
	earlier, err := t.readMail(ctx, r.Key, nil)
	if err != nil || !t.repeats {
		return earlier, err
	}
	all := &t.earlierMails
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.unmatched == nil {
		if all.unmatched, err = t.readEarlierMails(ctx); err != nil {
			return odb.Once{}, err
		}
	}
	isCertain := true
	if earlier.State == "" {
		earlier, isCertain = r.origin.match(all.unmatched)
	}
	if earlier.State == "" {
		return earlier, nil
	}
	r.Key = earlier.Key
	delete(all.unmatched, r.Key)
	if !isCertain {
		return odb.Once{}, r.askAgain(ctx, earlier)
	}
	return r.useAnswer(ctx, earlier), nil
}

// readEarlierMails returns the records of the message's group. Without the ODB, only a first attempt continues.
func (t *Tracker) readEarlierMails(ctx context.Context) (map[string]odb.Once, error) {
	l, group, found := t.ledger, t.mailGroup(), map[string]odb.Once{}
	if t.isRetry() || !l.bypassODB.Load() {
		err := l.briefly(ctx, func(ctx context.Context) error {
			return l.scan(ctx, group, "", func(o odb.Once) bool {
				found[o.Key] = o
				return true
			})
		})
		if err != nil && t.isRetry() {
			return nil, errMailUnchecked(err)
		}
	}
	maps.Copy(found, l.outbox.withPrefix(group))
	for key, o := range found {
		found[key] = t.dropSucceeded(ctx, o)
	}
	return found, nil
}

func errMailUnchecked(err error) error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot check whether an earlier attempt has sent the mail: %v", err)
}

// isAmong reports whether an earlier mail has the same subject at the same position.
func (o mailOrigin) isAmong(earlier map[string]odb.Once) bool {
	for _, record := range earlier {
		if mailDetailsOf(record).Mail.Origin == o {
			return true
		}
	}
	return false
}

// match returns the unconfirmed or settled mail that a mail with other content may repeat. A confirmed one never
// matches. If an operator must say whether a settled mail is the same, isCertain is false.
func (o mailOrigin) match(earlier map[string]odb.Once) (found odb.Once, isCertain bool) {
	hasCounterpart := o.isAmong(earlier) // then it must not use up the question about a mail at another position
	for _, key := range slices.Sorted(maps.Keys(earlier)) {
		record := earlier[key]
		m := mailDetailsOf(record).Mail
		if m.Origin.Envelope != o.Envelope {
			continue
		}
		isOpen := record.State == odb.OnceBegun || record.State == odb.OnceLost
		hasPosition := m.Origin.Position == o.Position
		isSimilar := hasPosition || m.Origin.Subject == o.Subject && !hasCounterpart
		switch {
		case m.Asked && hasPosition:
			return record, true
		case !isSimilar, !isOpen && !m.Settled:
		case found.State == "", hasPosition:
			found, isCertain = record, isOpen // an open record makes the mail wait
		}
	}
	return found, isCertain
}

// askAgain makes a settled mail an unknown outcome again, with the details of the mail that may repeat it.
func (r *mailRecord) askAgain(ctx context.Context, settled odb.Once) error {
	t := r.tracker
	r.details = mailDetailsOf(settled)
	recipients := slices.DeleteFunc(slices.Clone(r.mail.Recipients), func(one string) bool { return !r.Has(one) })
	r.details = mailDetailsOf(odb.Once{})
	r.describe(mailoutcome.Transaction{Recipients: recipients})
	r.details.Mail.Asked = true
	r.Holder = holder(t.ledger.cfg.Node, odb.NewID(), r.service, t.root.CID)
	if !r.store(ctx, odb.OnceLost, forever, settled.Holder) {
		return errMailChanged()
	}
	t.update(func() { t.mails.unknown[r.Key] = true })
	e := mailoutcome.Unknown(r.mail.Connection)
	e.Message = r.mail.Connection + ": " + mailoutcome.MayRepeat
	return e
}

// useAnswer ends the effect of an operator's answer to [mailRecord.askAgain]. A later attempt can have another mail at
// that position.
func (r *mailRecord) useAnswer(ctx context.Context, o odb.Once) odb.Once {
	d := mailDetailsOf(o)
	if o.State != odb.OnceDone || !d.Mail.Asked {
		return o
	}
	d.Mail.Asked, d.Mail.Settled, d.Mail.Origin = false, false, r.origin
	o.Answer = d.encode()
	r.tracker.ledger.put(ctx, odb.OnceChange{To: o, Holders: []string{o.Holder}}, false)
	return o
}
