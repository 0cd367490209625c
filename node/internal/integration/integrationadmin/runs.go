package integrationadmin

import (
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

func (h Handlers) listIntegrationRuns(c *endpoint.Call, in wire.Name) (integrationapi.Activity, error) {
	all, err := h.Ledger.Activities(c.Context())
	activity := all[in.Name]
	activity.Runs = append([]integrationapi.Run{}, activity.Runs...)
	for i, r := range activity.Runs {
		if r.Error != "" && !c.SeesServiceErrors() {
			activity.Runs[i].Error, activity.Runs[i].Invalid, activity.Runs[i].Rejection = health.Withheld, nil, nil
			activity.Runs[i].Diagnosis, activity.Runs[i].Keys = base.NewCause(base.CauseErrorWithheld), nil
		}
	}
	return activity, err
}

func (h Handlers) listRejectedRecords(c *endpoint.Call, in integrationapi.ListRejectedRecordsInput) (integrationapi.RejectedRecords, error) {
	return h.Ledger.Rejected(c.Context(), ledger.RejectedQuery{
		Integration: in.Name, Run: in.Run, Search: in.Q, After: in.After, Limit: int(in.Limit), AwaitingApproval: in.AwaitingApproval,
	})
}
