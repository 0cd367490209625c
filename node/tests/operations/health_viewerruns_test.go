package operations_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

const quotingServices = `import { service, ServiceError } from "@signalbox/sdk";
export const work = service({ name: "work", handle() { throw new Error("IBAN DE02"); } });
export const busy = service({ name: "busy", handle() { throw new ServiceError("service_busy", "IBAN DE02", 503); } });
`

func TestViewerSeesNoErrorsOfRunsAndChannels(t *testing.T) {
	n, ctx := startHealthNode(t, nodetest.Options{}), t.Context()
	n.Deploy("work", quotingServices)
	n.Apply(fileChannel("") + `
- {kind: channel, name: waits, spec: {transport: file, connection: inbox, service: busy, body: csv, file: {pattern: "*.csv", settle: 0s, every: 20ms}}}
- {kind: job, name: nightly, spec: {service: work, interval: 1s}}`)
	writeFile(t, filepath.Join(n.Dir, datadir.Files, "inbox", "a.json"), "{}")
	writeFile(t, filepath.Join(n.Dir, datadir.Files, "inbox", "b.csv"), "b\n1\n")
	kittest.Must(n.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "vera", Role: odb.Viewer})))(t)
	token := kittest.Must(n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "vera", NoExpiry: true})))(t)
	viewer := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	text := func(v any, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return string(kittest.Must(json.Marshal(v))(t))
	}
	var failed jobapi.Run
	testkit.Succeeds(t, func() error {
		for _, r := range kittest.Must(n.API.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{Job: "nightly"}))(t).Items {
			if strings.Contains(r.Reason, "DE02") {
				failed = r
			}
		}
		if problems := text(viewer.List(ctx, statusapi.ListProblems, wire.None{})); failed.ID == "" || !strings.Contains(problems, "1 failed") || !strings.Contains(problems, "messages are waiting") {
			return fmt.Errorf("the failed run is %q, and the problems are %s", failed.ID, problems)
		}
		return nil
	})
	for route, got := range map[string]string{
		"runs": text(viewer.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{})), "run": text(viewer.Call(ctx, jobapi.ShowRun, wire.ID{ID: failed.ID})),
		"jobs": text(viewer.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{})), "job": text(viewer.Call(ctx, jobapi.ShowJob, wire.Name{Name: "nightly"})),
		"why":      text(viewer.Call(ctx, jobapi.GetWhyNot, jobapi.WhyNotInput{Name: "nightly", At: failed.Planned.Format(time.RFC3339)})),
		"problems": text(viewer.List(ctx, statusapi.ListProblems, wire.None{})), "status": text(viewer.Call(ctx, statusapi.GetStatus, wire.None{})), "consumers": text(viewer.Call(ctx, channelapi.ListConsumers, wire.None{})),
	} {
		if strings.Contains(got, "DE02") {
			t.Errorf("%s shows a viewer the service's error: %s", route, got)
		}
	}
}
