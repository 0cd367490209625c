package health

import (
	"context"
	"fmt"

	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb/shellword"
)

// signInFacts holds the recent security events of accounts.
type signInFacts struct {
	events  []credential.Events
	unknown bool
}

func readSignIns(ctx context.Context, cfg *Config, readable bool) signInFacts {
	if !readable {
		return signInFacts{unknown: true}
	}
	events, err := credential.In(cfg.Credentials).Events.All(ctx)
	return signInFacts{events: events, unknown: err != nil}
}

// observeSignIns reports the accounts whose renewal secret was used twice.
func (e *evaluation) observeSignIns() {
	if e.ledger.signIns.unknown {
		e.skip(odbUnreadable, healthapi.ConditionSignInReused)
		return
	}
	for _, x := range e.ledger.signIns.events {
		if x.ReportsReuse(e.now) {
			o := observe(healthapi.ConditionSignInReused, "account", x.Account, fmt.Sprintf("A sign-in of account %s may have been copied.", x.Account))
			o.Detail = "its renewal secret was used twice, so it was revoked; check the audit log, then run signalbox accounts sign-out " + shellword.Quote(x.Account)
			e.add(o)
		}
	}
}
