package outcomes

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// decideEffect records whether the open intent of an effect has happened.
func (l *Ledger) decideEffect(ctx context.Context, op string, in api.OnceDecision, happened bool) (Decision, error) {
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
	d, to := effectDetailsOf(o), l.decided(o)
	corrected := l.correctionOf(ctx, d)
	d.resolve(happened)
	d.Effect.Settled = happened
	d.At = l.cfg.Now()
	to.Left, to.Answer = Forever, d.encode()
	out := Decision{Record: l.describe(o), ledger: l, key: o.Key, waiting: d.Messages, correction: corrected}
	if !happened {
		q := l.questionOf(&d)
		out.unawaited = &q.Unawaited
		if q.NoResend {
			out.waiting = nil
		}
	}
	return out, l.commit(ctx, op, in, o, []odb.OnceChange{{From: &o, To: to}})
}

// questionOf returns what an operator sees of an effect.
func (l *Ledger) questionOf(d *details) Question {
	var p Progress
	if d.Effect != nil {
		p = *d.Effect
	}
	switch {
	case p.Question != nil:
		return *p.Question
	case l.cfg.Question != nil:
		return l.cfg.Question(p)
	}
	return Question{}
}
