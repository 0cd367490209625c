package outcomes

import (
	"context"

	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// decideEffect records whether the open intent of an effect has happened.
func (s *Store) decideEffect(ctx context.Context, op string, in outcomeapi.OnceDecision, happened bool) (Decision, error) {
	if len(in.Result) > 0 && string(in.Result) != "null" {
		return Decision{}, odb.Errorf(odb.Invalid, op, in.Key, "this operation has no result; omit it")
	}
	o, err := s.undecided(ctx, op, &in)
	if err != nil {
		return Decision{}, err
	}
	if o.State != odb.OnceLost {
		return Decision{}, odb.Errorf(odb.Conflict, op, in.Key, "the server has confirmed it, or another operator has settled or released it")
	}
	d, to := effectDetailsOf(o), s.decided(o)
	corrected := s.correctionOf(ctx, d)
	d.resolve(happened)
	d.Effect.Settled = happened
	d.At = s.cfg.Now()
	to.Left, to.Answer = Forever, d.encode()
	out := Decision{Record: s.describe(o), store: s, key: o.Key, waiting: d.Messages, correction: corrected}
	if !happened {
		q := s.questionOf(&d)
		out.unawaited = &q.Unawaited
		if q.NoResend {
			out.waiting = nil
		}
	}
	return out, s.commit(ctx, op, in, o, []odb.OnceChange{{From: &o, To: to}})
}

// questionOf returns what an operator sees of an effect.
func (s *Store) questionOf(d *details) Question {
	var p Progress
	if d.Effect != nil {
		p = *d.Effect
	}
	switch {
	case p.Question != nil:
		return *p.Question
	case s.cfg.Question != nil:
		return s.cfg.Question(p)
	}
	return Question{}
}
