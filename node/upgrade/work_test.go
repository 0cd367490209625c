//go:build unix

package upgrade_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/upgradeapi"
)

const exportCode = `import { service } from "@signalbox/sdk";
export const run = service({ name: "export.run", timeout: "5m", handle(c: any) { c.conn.http("partner").post("/export", {}); } });
`

const exportDefinitions = `
- {kind: outgoing, name: partner, spec: {type: http, url: %q, allow: [127.0.0.0/8], timeout: 5m}}
- {kind: job, name: export, spec: {service: export.run, at: "2999-01-01 00:00"}}
- {kind: job, name: second, spec: {service: export.run, at: "2999-01-01 00:00"}}
`

func TestUpgradeWaitsForAJob(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var exports atomic.Int64
	released := make(chan struct{})
	partner := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			exports.Add(1)
			<-released
		}
	}))
	t.Cleanup(partner.Close)
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	b := startBy(t, "up", "SIGNALBOX_DRAIN_TIMEOUT=1s")
	b.Deploy("export", exportCode)
	b.Apply(fmt.Sprintf(exportDefinitions, partner.URL))
	export := func(job string, total int64) {
		t.Helper()
		if _, err := b.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody(job, jobapi.RunJob{})); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the partner is called", func() bool { return exports.Load() == total })
	}
	export("export", 1)
	before := b.PID
	code, said := b.upgrade(builder.Binary(t), "--work-timeout", "2s")
	if code != 1 || !strings.Contains(said, "after 2s: 1 run of job export") || b.look() != nil || b.PID != before {
		t.Fatalf("exit code %d: %s", code, said)
	}

	export("second", 2) // the node starts work again
	upgraded := make(chan string, 1)
	go func() {
		code, said := b.upgrade(builder.Binary(t))
		upgraded <- fmt.Sprint(code, " ", said)
	}()
	testkit.Eventually(t, "the upgrade waits", func() bool {
		u, err := b.API.Call(t.Context(), upgradeapi.GetUpgrade, wire.None{})
		return err == nil && u.State == upgradeapi.UpgradeLeaving && u.Work.Count > 0
	})
	if a := b.Do(http.MethodPost, "/hello", `{"name":"Ada"}`, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Errorf("a request during the wait: %d %s", a.Status, a.Body)
	}
	release()
	if said := <-upgraded; !strings.HasPrefix(said, "0 ") || b.look() != nil || b.PID == before || exports.Load() != 2 {
		t.Errorf("after %d exports: %s", exports.Load(), said)
	}
}
