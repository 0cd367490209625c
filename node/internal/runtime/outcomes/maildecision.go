package outcomes

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// decideMail records whether the recipients of a mail's unconfirmed transaction have it.
func (l *Ledger) decideMail(ctx context.Context, op string, in api.OnceDecision, sent bool) (Decision, error) {
	if len(in.Result) > 0 && string(in.Result) != "null" {
		return Decision{}, odb.Errorf(odb.Invalid, op, in.Key, "this operation has no result; omit it")
	}
	o, err := l.undecided(ctx, op, &in)
	if err != nil {
		return Decision{}, err
	}
	if o.State != odb.OnceLost {
		return Decision{}, odb.Errorf(odb.Conflict, op, in.Key, "the server has confirmed it, or another operator has settled or released it")
	}
	d, to := mailDetailsOf(o), l.decided(o)
	corrected := l.correctionOf(ctx, d)
	d.resolve(sent)
	d.Mail.Settled = sent
	d.At = l.cfg.Now()
	to.Left, to.Answer = forever, d.encode()
	out := Decision{Record: l.describe(o), ledger: l, key: o.Key, waiting: d.Messages, correction: corrected}
	switch q := d.question(); {
	case sent:
	case q != nil:
		out.unawaited = &q.Unawaited
		if q.NoResend {
			out.waiting = nil
		}
	default:
		out.unawaited = notice(base.NewCause(base.CauseMailNotAwaited),
			"no failed message or rejected record has this mail or HL7 message; a run that is still in progress sends it, and otherwise you must send it again yourself")
	}
	return out, l.commit(ctx, op, in, o, []odb.OnceChange{{From: &o, To: to}})
}
