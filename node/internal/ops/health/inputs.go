package health

import (
	"context"
	"fmt"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb/textlimit"
)

// Inputs reports the integrations whose input lacks expected fields.
type Inputs interface {
	// Changes returns them by service.
	Changes(ctx context.Context) (map[string]integrationapi.ChangedInput, error)
}

type inputFacts struct {
	byService  map[string]integrationapi.ChangedInput
	unreadable bool
}

// read retains the last facts while the ODB is unavailable.
func (f *inputFacts) read(ctx context.Context, cfg *Config, readable bool) {
	f.unreadable = !readable
	if !readable || cfg.Inputs == nil {
		return
	}
	changes, err := cfg.Inputs.Changes(ctx)
	f.unreadable = err != nil
	if err == nil {
		f.byService = changes
	}
}

func (e *evaluation) observeInputs() {
	if e.ledger.inputs.unreadable && len(e.ledger.inputs.byService) > 0 {
		e.skip(odbUnreadable, healthapi.ConditionInputChanged)
		return
	}
	for name, c := range e.ledger.inputs.byService {
		if e.hasService(name) {
			o := observe(healthapi.ConditionInputChanged, "service", name, fmt.Sprintf("The input of service %s lacks expected fields.", name))
			fields := strings.ReplaceAll(strings.Join(c.Missing, ", "), `\.`, ".")
			o.Cause = base.NewCause(base.CauseFieldsMissing, "fields", textlimit.Bytes(fields, maxDetailLen))
			o.Detail = "missing: " + fields + "; repair the mapping under Integrations, or correct the input, and resend it"
			e.add(o)
		}
	}
}
