package integration_test

import (
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/jobapi"
)

func TestRunNowIsRefusedBeforeARetry(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.exec(s.useDatabase("sqlite"), "CREATE TABLE items (id integer PRIMARY KEY, total integer)")
	s.serve("api", "", respond(`{"items":[{"id":1,"total":9}],"has_more":true}`))
	s.deploy("pages", "paging:", "#", "retries: 0", "retries: 1, backoff: 1h")
	s.runJob()
	testkit.Eventually(t, "the run waits for its retry", func() bool {
		runs, err := s.API.Call(t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
		return err == nil && slices.ContainsFunc(runs.Items, func(r jobapi.Run) bool { return r.State == "planned" && r.Attempt > 0 })
	})
	s.refused(s.API.Do(t.Context(), integrationapi.RunIntegration, wire.Name{Name: s.name}), "will be retried")
}
