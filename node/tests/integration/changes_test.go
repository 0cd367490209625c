package integration_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
)

// The parts of testdata/changes.yaml.
const (
	changedStep = "  - changed: {key: [sku], compare: [qty]}\n"
	crossing    = "  - {name: limit, compute: {op: if, if: {field: qty, is: greater, value: 30, type: integer}, args: [{constant: above}, {constant: below}]}}\n" +
		"  - changed: {key: [sku], compare: [$limit]}\n  - filter: {field: $limit, is: equal, value: above}\n"
)

// changesAPI is a stockAPI that fails for one article.
type changesAPI struct {
	stockAPI
	failing atomic.Value
}

// take returns what the API has accepted since the last call.
func (a *changesAPI) take() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	accepted := strings.Join(a.accepted, " ")
	a.accepted = nil
	return accepted
}

// fail makes the API respond to an article with a status. Status 0 ends that.
func (a *changesAPI) fail(sku string, status int) { a.failing.Store(map[string]int{sku: status}) }

func (s *site) deployChanges(name string, replacements ...string) *changesAPI {
	s.t.Helper()
	partner := &changesAPI{}
	partner.fail("", 0)
	partner.status = func(sku string) int {
		statuses, _ := partner.failing.Load().(map[string]int)
		return statuses[sku]
	}
	server := httptest.NewServer(partner)
	s.t.Cleanup(server.Close)
	s.connect(name+".api", "url: %q, retries: 0", server.URL)
	s.deploy("changes", append(replacements, "NAME", name)...)
	return partner
}

// dropStock delivers a file with rows such as "A=1 B=2".
func (s *site) dropStock(rows string) {
	s.t.Helper()
	s.drop(fmt.Sprint(len(s.awaited), ".csv"), "sku;qty\n"+strings.NewReplacer("=", ";", " ", "\n").Replace(rows)+"\n")
}

// passes checks what the API receives of a file.
func (s *site) passes(partner *changesAPI, rows, want string) {
	s.t.Helper()
	s.dropStock(rows)
	if run := s.await(integrationapi.RunDone, integrationapi.RunFailed); run.State != integrationapi.RunDone {
		s.t.Fatalf("%s: got the run %+v", rows, run)
	}
	s.equal("accepted of "+rows, partner.take(), want)
}

func (s *site) remembered() int {
	s.t.Helper()
	return kittest.Must(s.API.Call(s.t.Context(), integrationapi.ShowIntegrationMemory, wire.Name{Name: s.name}))(s.t).Keys
}

func (s *site) forgetKeys(n *nodetest.Node, key ...string) int {
	s.t.Helper()
	in := wire.WithNameAndBody(s.name, integrationapi.ForgetRequest{All: len(key) == 0, Key: key})
	return kittest.Must(n.API.Call(s.t.Context(), integrationapi.ForgetIntegrationKeys, in))(s.t).Keys
}

func TestChanges(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("rejections", changesAfterRejections)
	s.sub("edits", changesAfterEdits)
	s.sub("undo", changesAfterUndo)
	s.sub("life cycle", changesThroughLifeCycle)
}

func changesAfterRejections(s *site) {
	partner := s.deployChanges("changes-rejected")
	s.passes(partner, "A=1 B=2 C=3 C=3", "A=1 B=2 C=3")
	s.dropStock("A=1 B=0 C=4 =5")
	s.done(1, 1, 2)
	s.equal("accepted", partner.take(), "C=4")
	s.rejected(5, "the key for detecting changes is empty")
	s.resend(s.rejected(3, "422"), `{"sku":"B","qty":"2"}`)
	s.equal("a correction to the former value", partner.take(), "B=2")
	partner.fail("A", http.StatusUnprocessableEntity)
	s.passes(partner, "A=7 B=2 C=4", "")
	partner.fail("", 0)
	s.passes(partner, "A=7 B=2 C=4", "A=7")
	s.equal("forgotten", []int{s.forgetKeys(s.Node, "b"), s.forgetKeys(s.Node, " B"), s.remembered()}, "[0 1 2]")
	s.passes(partner, "A=7 B=2 C=4", "B=2")
}

// saveEdited saves an edit of the integration, and returns the notice of its dry run.
func (s *site) saveEdited(forget bool, edit func(*model.Model)) string {
	s.t.Helper()
	opened := kittest.Must(s.API.Call(s.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	edit(&opened.Model)
	in := wire.WithBody(integrationapi.SaveRequest{Model: opened.Model, Base: opened.Base, DryRun: true, Forget: forget})
	planned := kittest.Must(s.API.Call(s.t.Context(), integrationapi.SaveIntegration, in))(s.t)
	in.Body.DryRun = false
	kittest.Must(s.API.Call(s.t.Context(), integrationapi.SaveIntegration, in))(s.t)
	return fmt.Sprint(planned.Memory)
}

func changesAfterEdits(s *site) {
	partner := s.deployChanges("changes-edited")
	s.passes(partner, "A=1", "A=1")
	opened := kittest.Must(s.API.Call(s.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	request := integrationapi.PreviewRequest{Model: opened.Model, Sample: &integrationapi.Sample{Content: []byte("sku;qty\nA;1\nA;1\nB;1\n")}}
	preview := kittest.Must(s.API.Call(s.t.Context(), integrationapi.PreviewIntegration, wire.WithBody(request)))(s.t)
	s.equal("preview and keys", []int{preview.Data.Steps[0].Count, preview.Data.Counts.Skipped, s.remembered()}, "[2 1 1]")

	s.equal("notice", s.saveEdited(false, func(m *model.Model) { m.Targets[0].HTTP.Path = "/a" }), "&{1 outdated}")
	s.passes(partner, "A=1", "")
	s.saveEdited(true, func(m *model.Model) { m.Targets[0].HTTP.Path = "/b" })
	s.passes(partner, "A=1", "A=1")
	s.equal("notice", s.saveEdited(false, func(m *model.Model) { m.Steps[0].Changed.Compare = nil }), "&{1 restarts}")
	s.equal("keys", s.remembered(), 0)
}

func changesThroughLifeCycle(s *site) {
	ctx, partner := s.t.Context(), s.deployChanges("changes-kept")
	s.passes(partner, "A=1 B=1", "A=1 B=1")
	for rotation := (keyapi.Rotation{}); !rotation.Finished; {
		rotation = kittest.Must(s.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{Key: rotation.Key})))(s.t)
	}
	restored, _ := s.restoredCopy(recovery.RestoreConfig{Paused: true})
	restored.name = s.name
	s.equal("restored keys", []int{restored.forgetKeys(restored.Node, "A"), restored.remembered()}, "[1 1]")

	s.saveEdited(false, func(m *model.Model) { m.Service = "changes-renamed.run" })
	s.passes(partner, "A=1 B=2", "B=2")
	s.must(s.API.Do(ctx, integrationapi.DeleteIntegration, wire.WithNameAndBody(s.name, integrationapi.DeleteRequest{})))
	s.passes(s.deployChanges("changes-kept"), "A=1 B=2", "A=1 B=2")
}

func TestChangesOnTwoNodes(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	other := nodetest.Join(t, "second", s.JoinToken(joinapi.CreateJoinToken{}).Token)
	partner := s.deployChanges("crossing", append(stockFrom("channel: {path: /crossing, method: POST}"), changedStep, crossing)...)
	s.becomes("the other node has the channel", "200", func() (any, error) {
		return other.Do(http.MethodPost, "/crossing", `{"sku":"A","qty":1}`, "Content-Type", "application/json").Status, nil
	})
	send := func(n *nodetest.Node, quantities ...int) {
		body := "[" + join(quantities, ",", func(_, qty int) string { return fmt.Sprintf(`{"sku":"A","qty":%d}`, qty) }) + "]"
		if got := n.Do(http.MethodPost, "/crossing", body, "Content-Type", "application/json"); got.Status != http.StatusOK {
			t.Errorf("got %d %s", got.Status, got.Body)
		}
	}
	var all sync.WaitGroup
	for _, n := range []*nodetest.Node{s.Node, other, s.Node, other} {
		all.Go(func() { send(n, 31) })
	}
	all.Wait()
	send(other, 5)
	send(s.Node, 32)
	send(other, 33, 5, 34, 35)
	s.forgetKeys(s.Node)
	send(other, 36)
	s.equal("accepted", partner.take(), "A=31 A=32 A=34 A=36")
}

// The node is killed in the second batch. Only the request in flight is repeated.
func TestChangesAfterKill(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up()
	partner := s.deployChanges("changes-killed", changedStep, crossing)
	rows := func(qty int) string {
		return fmt.Sprintf("A=%d ", qty) + numbered(1500, "S%d=1", " ") + " A=1 A=41 B=42 C=43"
	}
	s.passes(partner, "A=40", "A=40")
	var killed atomic.Bool
	partner.mu.Lock()
	partner.status = func(sku string) int {
		if sku == "B" && !killed.Swap(true) {
			process.Kill()
		}
		return 0
	}
	partner.mu.Unlock()
	s.dropStock(rows(40))
	testkit.Eventually(t, "the node is killed", killed.Load)
	s.equal("accepted", partner.take(), "A=41 B=42")

	_, restarted := up()
	restarted.name, restarted.in, restarted.awaited = s.name, s.in, s.awaited
	restarted.done(3, 1502, 0)
	s.equal("accepted after the restart", partner.take(), "B=42 C=43")
	restarted.passes(partner, "A=50 B=50 C=50", "")
}
