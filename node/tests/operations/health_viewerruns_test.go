package operations_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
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
	kittest.Must(n.API.CreateAccount(ctx, client.CreateAccount{Name: "vera", Role: odb.Viewer}))(t)
	token := kittest.Must(n.API.CreateToken(ctx, client.CreateToken{Account: "vera", NoExpiry: true}))(t)
	viewer := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	text := func(v any, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return string(kittest.Must(json.Marshal(v))(t))
	}
	var failed client.Run
	testkit.Succeeds(t, func() error {
		for _, r := range kittest.Must(n.API.Runs(ctx, client.RunQuery{Job: "nightly"}))(t).Items {
			if strings.Contains(r.Reason, "DE02") {
				failed = r
			}
		}
		if problems := text(viewer.Problems(ctx)); failed.ID == "" || !strings.Contains(problems, "1 failed") || !strings.Contains(problems, "messages are waiting") {
			return fmt.Errorf("the failed run is %q, and the problems are %s", failed.ID, problems)
		}
		return nil
	})
	for route, got := range map[string]string{
		"runs": text(viewer.Runs(ctx, client.RunQuery{})), "run": text(viewer.Run(ctx, failed.ID)),
		"jobs": text(viewer.Jobs(ctx, client.JobQuery{})), "job": text(viewer.Job(ctx, "nightly")),
		"why":      text(viewer.WhyNot(ctx, "nightly", failed.Planned.Format(time.RFC3339))),
		"problems": text(viewer.Problems(ctx)), "status": text(viewer.Status(ctx)), "consumers": text(viewer.Consumers(ctx)),
	} {
		if strings.Contains(got, "DE02") {
			t.Errorf("%s shows a viewer the service's error: %s", route, got)
		}
	}
}
