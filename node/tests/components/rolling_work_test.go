package components_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

const workCode = `import { service, workflow } from "@signalbox/sdk";
export const call = service({ name: "work.call", timeout: "5m", handle(c: any, m: any) { c.conn.http("partner").post("/" + m.effect, {}); } });
export const load = service({ name: "work.load", timeout: "5m", handle(c: any, rows: any) { c.conn.http("partner").post("/" + rows[0].effect, {}); } });
export const flow = workflow({ name: "work.flow", run(w: any) { w.step("one", call, { effect: "step1" }); w.step("two", call, { effect: "step2" }); } });
`

const workDefinitions = `
- {kind: outgoing, name: partner, spec: {type: http, url: %q, allow: [127.0.0.0/8], timeout: 5m}}
- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: %q}}}
- {kind: job, name: export, spec: {service: work.call, at: "2999-01-01 00:00"}}
- {kind: channel, name: prices, spec: {transport: file, connection: inbox, service: work.load, timeout: 5m, nodes: one, file: {batch: 1, settle: 0s, every: 100ms}}}
`

// slowPartner counts requests by path, and responds to none before it is released.
type slowPartner struct {
	released chan struct{}
	mu       sync.Mutex
	received map[string]int
}

func (p *slowPartner) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost { // a ping
		return
	}
	p.mu.Lock()
	p.received[r.URL.Path[1:]]++
	p.mu.Unlock()
	<-p.released
}

// await waits until the partner has received exactly these effects, once each.
func (p *slowPartner) await(t *testing.T, effects ...string) {
	t.Helper()
	want := map[string]int{}
	for _, effect := range effects {
		want[effect] = 1
	}
	testkit.Succeeds(t, func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !maps.Equal(p.received, want) {
			return fmt.Errorf("the partner has received %v", p.received)
		}
		return nil
	})
}

// workOf describes the running work of all nodes, and returns the node that runs the job.
func workOf(t *testing.T, api *client.Client) (text, jobNode string) {
	t.Helper()
	for _, n := range kittest.Must(api.List(t.Context(), statusapi.ListNodes, wire.None{}))(t) {
		text += n.Work.Describe() + "\n"
		for _, item := range n.Work.Items {
			if item.Kind == base.WorkJob {
				jobNode = n.Name
			}
		}
	}
	return text, jobNode
}

func TestRollingRestartRepeatsNoWork(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	partner := &slowPartner{released: make(chan struct{}), received: map[string]int{}}
	server := httptest.NewServer(partner)
	t.Cleanup(server.Close)
	release := sync.OnceFunc(func() { close(partner.released) })
	defer release()
	inbox := t.TempDir()
	b := newThreeBoxes(t, "SIGNALBOX_FILE_ROOTS="+inbox)
	first := &nodetest.Node{T: t, API: b.api(1)}
	b.ready(first.API)
	first.Deploy("work", workCode)
	first.Apply(fmt.Sprintf(workDefinitions, server.URL, inbox))
	if err := os.WriteFile(filepath.Join(b.dir, "salaries.csv"), []byte("effect\nrow1\nrow2\nrow3\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(b.dir, "salaries.csv"), filepath.Join(inbox, "salaries.csv")); err != nil {
		t.Fatal(err)
	}
	kittest.Must(first.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("export", jobapi.RunJob{Payload: json.RawMessage(`{"effect":"job"}`)})))(t)
	kittest.Must(first.API.Invoke(t.Context(), "work.flow", []byte(`{}`), ""))(t)
	partner.await(t, "job", "row1", "step1")

	text, jobNode := workOf(t, first.API)
	for _, want := range []string{"1 run of job export to work.call (", "1 file of channel prices to work.load (salaries.csv)", "1 step of workflow work.flow to work.call ("} {
		if !strings.Contains(text, want) {
			t.Errorf("the nodes do not report %q:\n%s", want, text)
		}
	}
	if text, _ = workOf(t, b.viewer(first.API)); strings.Contains(text, "(") || !strings.Contains(text, "channel prices") {
		t.Errorf("a viewer sees:\n%s", text)
	}
	for _, command := range [][]string{{"restart", jobNode}, {"nodes", "drain", jobNode, "--wait"}} {
		_, err := b.cli(1, append(command, "--timeout", "1s")...)
		if exit, ok := errors.AsType[*exec.ExitError](err); !ok || !strings.Contains(string(exit.Stderr), "1 run of job export") {
			t.Fatalf("%s does not stop at the job: %v", command, err)
		}
	}
	kittest.Must(first.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(jobNode, nodeapi.SetRotation{Rotation: odb.Online})))(t)
	b.ready(first.API)

	restarted := make(chan error, 1)
	go func() {
		_, err := b.cli(1, "restart", "--rolling", "--wait")
		restarted <- err
	}()
	restartIs(t, restartOf(first.API), func(now restartapi.RollingRestart) bool {
		for _, s := range now.Nodes {
			if s.State == restartapi.StepDraining && s.Drained && s.Work != nil && s.Work.Count > 0 && s.Work.Items[0].Kind != base.WorkSource {
				return true
			}
		}
		return false
	})
	release()
	if err := <-restarted; err != nil {
		t.Fatal(err)
	}
	partner.await(t, "job", "row1", "row2", "row3", "step1", "step2")
}

// viewer returns a client of box1 with the viewer role.
func (b *threeBoxes) viewer(admin *client.Client) *client.Client {
	t := b.t
	t.Helper()
	kittest.Must(admin.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "monitor", Role: odb.Viewer})))(t)
	token := kittest.Must(admin.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "monitor", TTLSeconds: 600})))(t)
	run := kittest.Must(b.nodes[0].info())(t)
	return nodetest.NewClient(t, run.Control, filepath.Join(b.box(1), "keys", "ca.crt"), token.Secret)
}
