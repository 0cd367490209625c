package app_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/rehearsalapi"
)

func TestRolloutStoresNoRehearsedValues(t *testing.T) {
	t.Parallel()
	const value = "DE02120300000000202051"
	summary := rehearsalapi.Summary{
		ID: "r1", State: rehearsalapi.Finished, Verdict: rehearsalapi.VerdictDifferent, Total: 3, Counts: rehearsalapi.Counts{Equal: 2, Different: 1},
	}
	withRehearsal := func(version int64, rehearsal any) map[string]any {
		return map[string]any{
			"name": "orders", "version": version, "rehearse": true, "source": app.RolloutSource{Cluster: "test", Revision: 7},
			"targets": []any{map[string]any{"cluster": "north", "state": "stopped", "rehearsal": rehearsal}},
		}
	}
	r := start(t, "", nil)
	stored := ok[app.Rollout](r, r.do("POST", "/api/rollouts", withRehearsal(0, summary)))

	example := rehearsalapi.Example{Before: json.RawMessage(`"` + value + `"`)}
	for name, full := range map[string]rehearsalapi.Rehearsal{
		"an example":  {Summary: summary, Differences: []rehearsalapi.Difference{{Field: "iban", Example: example}}},
		"an omission": {Summary: summary, Omissions: []rehearsalapi.Omission{{Text: value}}},
	} {
		for method, path := range map[string]string{"POST": "/api/rollouts", "PUT": "/api/rollouts/" + stored.ID} {
			got := r.do(method, path, withRehearsal(stored.Version, full))
			if got.status != http.StatusBadRequest && got.status != http.StatusUnprocessableEntity {
				t.Errorf("%s with %s: %d %s, want a rejection", method, name, got.status, got.body)
			}
		}
	}

	r.stop()
	text, err := os.ReadFile(filepath.Join(r.dir, "rollouts", stored.ID+".json"))
	if err != nil || strings.Contains(string(text), value) {
		t.Errorf("the rollout's file: %s, %v; want it without the value", text, err)
	}
	r = start(t, r.dir, nil)
	all := ok[api.List[app.Rollout]](r, r.do("GET", "/api/rollouts", nil)).Items
	if len(all) != 1 || all[0].Targets[0].Rehearsal == nil || all[0].Targets[0].Rehearsal.Counts != summary.Counts {
		t.Errorf("after the restart: %+v, want one rollout with the counts %+v", all, summary.Counts)
	}
}
