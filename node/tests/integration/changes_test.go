package integration_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrations"
)

// The parts of testdata/changes.yaml.
const (
	changedStep = "  - changed: {key: [sku], compare: [qty]}\n"
	totalStep   = "  - group: {by: [sku], totals: [{name: sum, op: sum, from: qty}]}\n"
	crossing    = "  - {name: limit, compute: {op: if, if: {field: qty, is: greater, value: 30, type: integer}, args: [{constant: above}, {constant: below}]}}\n" +
		"  - changed: {key: [sku], compare: [$limit]}\n  - filter: {field: $limit, is: equal, value: above}\n"
	changesFile = "targets:\n  - {name: file, connection: out, file: {name: 'CHANGES-{$meta.run}.csv', format: csv}, fields: [{to: sku, value: sku}]}\n"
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
	if run := s.await(integrations.RunDone, integrations.RunFailed); run.State != integrations.RunDone {
		s.t.Fatalf("%s: got the run %+v", rows, run)
	}
	s.equal("accepted of "+rows, partner.take(), want)
}

func (s *site) remembered() int {
	s.t.Helper()
	return kittest.Must(client.Call(s.t.Context(), s.API, integrations.ShowIntegrationMemory, wire.Name{Name: s.name}))(s.t).Keys
}

func (s *site) forgetKeys(n *nodetest.Node, key ...string) int {
	s.t.Helper()
	in := wire.NameAndBody[integrations.ForgetRequest]{Name: s.name, Body: integrations.ForgetRequest{All: len(key) == 0, Key: key}}
	return kittest.Must(client.Call(s.t.Context(), n.API, integrations.ForgetIntegrationKeys, in))(s.t).Keys
}

func TestChanges(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("rejections", changesAfterRejections)
	s.sub("failed run", changesAfterFailure)
	s.sub("few changes", changesOfManyBatches)
	s.sub("group after", changesBeforeGroup)
	s.sub("group before", changesOfGroups)
	s.sub("file", changesInFile)
	s.sub("transaction", changesInTransaction)
	s.sub("edits", changesAfterEdits)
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

// Most records are filtered, so that the others wait for those of later batches.
func changesOfManyBatches(s *site) {
	partner := s.deployChanges("changes-few", changedStep, "  - filter: {field: sku, is: not_equal, value: other}\n"+changedStep, "format: csv", "format: json")
	spread := func(rows ...string) string {
		var text strings.Builder
		for _, row := range rows {
			sku, qty, _ := strings.Cut(row, "=")
			fmt.Fprintf(&text, `{"sku": %q, "qty": %q}, %s`, sku, qty, strings.Repeat(`{"sku": "other", "qty": "1"}, `, 1000))
		}
		return "[" + text.String() + `{"sku": "other", "qty": "1"}`
	}
	s.drop("1.csv", spread("A=1", "B=1", "C=x", "A=2", "A=2")+"]")
	s.done(3, 5002, 1)
	s.equal("accepted", partner.take(), "A=1 B=1 A=2")
	s.drop("2.csv", spread("A=2", "B=2", "A=2"))
	s.await(integrations.RunFailed)
	s.equal("accepted of a truncated file", partner.take(), "B=2")
	partner.fail("B", http.StatusInternalServerError)
	s.drop("3.csv", spread("A=3", "B=3", "C=3")+"]")
	s.await(integrations.RunFailed)
	s.awaitFailedFile("3.csv") // an attempt with progress is repeated
	s.equal("accepted before a failure", partner.take(), "A=3")
	partner.fail("", 0)
	s.drop("4.csv", spread("A=3", "B=2", "C=3")+"]")
	s.done(2, 3002, 0)
	s.equal("accepted after it", partner.take(), "B=2 C=3")
}

func changesAfterFailure(s *site) {
	partner := s.deployChanges("changes-failed")
	s.passes(partner, "A=1 B=1 C=1", "A=1 B=1 C=1")
	partner.fail("C", http.StatusInternalServerError)
	s.dropStock("A=2 B=2 C=2")
	failed := s.deadLetter()
	s.await(integrations.RunFailed)
	s.equal("accepted", partner.take(), "A=2 B=2")
	partner.fail("", 0)
	s.passes(partner, "A=2 B=1 C=2", "B=1 C=2")
	s.resend(failed, "")
	s.await(integrations.RunDone)
	s.equal("accepted of the late resend", partner.take(), "")
	s.passes(partner, "A=2 B=2 C=2", "B=2")
}

// resumes fails a file at the article B, resends it, and checks that the next file repeats nothing.
func (s *site) resumes(partner *changesAPI, rows, want string) {
	s.t.Helper()
	partner.fail("B", http.StatusInternalServerError)
	s.dropStock(rows)
	failed := s.deadLetter()
	s.await(integrations.RunFailed)
	partner.fail("", 0)
	s.resend(failed, "")
	s.await(integrations.RunDone)
	s.equal("accepted", partner.take(), want)
	s.passes(partner, rows, "")
}

func changesBeforeGroup(s *site) {
	const step = "  - changed: {key: [sku, $meta.line], compare: [qty]}\n"
	partner := s.deployChanges("changes-members", changedStep, step+totalStep, "value: qty", "value: $sum")
	s.passes(partner, "A=1 A=2 B=4 A=8", "A=11 B=4")
	s.resumes(partner, "A=1 A=3 B=5 A=9", "A=12 B=5")
	partner.fail("A", http.StatusUnprocessableEntity)
	s.passes(partner, "A=2 A=4 B=6 A=9", "B=6")
	partner.fail("", 0)
	s.passes(partner, "A=2 A=4 B=6 A=9", "A=6")
}

func changesOfGroups(s *site) {
	partner := s.deployChanges("changes-totals", changedStep, totalStep+"  - changed: {key: [sku], compare: [$sum]}\n", "value: qty", "value: $sum")
	s.passes(partner, "A=1 A=2 B=4 C=1", "A=3 B=4 C=1")
	s.resumes(partner, "A=1 A=3 B=5 C=0 C=1", "A=4 B=5")
}

func changesInFile(s *site) {
	partner := s.deployChanges("changes-file", "targets:\n", changesFile)
	s.passes(partner, "C=1", "C=1")
	s.resumes(partner, "A=1 B=1 C=1", "A=1 B=1")
	var contents []string
	for _, name := range s.files("CHANGES-*") {
		contents = append(contents, strings.Join(strings.Fields(s.read(s.out, name)), " "))
	}
	slices.Sort(contents)
	s.equal("files", contents, "[sku A B sku C]")
}

// The rollback of the query also undoes the rows of the table, so they must pass again.
func changesInTransaction(s *site) {
	db, api := s.useDatabase("sqlite"), s.useOrderAPI(map[string]int{"2": http.StatusInternalServerError})
	s.deployExport(db, 3, claiming, "steps: [{changed: {key: [id]}}]", toLog, toAPI)
	s.failJob("500")
	api.accept("2")
	s.resend(s.failedRun(), "")
	s.await(integrations.RunDone)
	s.exec(db, "UPDATE orders SET done = 0", "UPDATE orders SET item = '2' WHERE id = 3")
	s.runJob()
	s.done(1, 2, 0)
	s.equal("accepted", api, "1 2 3 3")
	s.hasRows(db, "SELECT id FROM log ORDER BY id", "1", "2", "3", "3")
}

// saveEdited saves an edit of the integration, and returns the notice of its dry run.
func (s *site) saveEdited(forget bool, edit func(*model.Model)) string {
	s.t.Helper()
	opened := kittest.Must(client.Call(s.t.Context(), s.API, integrations.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	edit(&opened.Model)
	in := wire.Body[integrations.SaveRequest]{Body: integrations.SaveRequest{Model: opened.Model, Base: opened.Base, DryRun: true, Forget: forget}}
	planned := kittest.Must(client.Call(s.t.Context(), s.API, integrations.SaveIntegration, in))(s.t)
	in.Body.DryRun = false
	kittest.Must(client.Call(s.t.Context(), s.API, integrations.SaveIntegration, in))(s.t)
	return fmt.Sprint(planned.Memory)
}

func changesAfterEdits(s *site) {
	partner := s.deployChanges("changes-edited")
	s.passes(partner, "A=1", "A=1")
	opened := kittest.Must(client.Call(s.t.Context(), s.API, integrations.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	request := integrations.PreviewRequest{Model: opened.Model, Sample: &integrations.Sample{Content: []byte("sku;qty\nA;1\nA;1\nB;1\n")}}
	preview := kittest.Must(client.Call(s.t.Context(), s.API, integrations.PreviewIntegration, wire.Body[integrations.PreviewRequest]{Body: request}))(s.t)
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
	for rotation := (client.Rotation{}); !rotation.Finished; {
		rotation = kittest.Must(s.API.RotateKeys(ctx, client.RotateKeys{Key: rotation.Key}))(s.t)
	}
	restored, _ := s.restoredCopy(recovery.RestoreConfig{Paused: true})
	restored.name = s.name
	s.equal("restored keys", []int{restored.forgetKeys(restored.Node, "A"), restored.remembered()}, "[1 1]")

	s.saveEdited(false, func(m *model.Model) { m.Service = "changes-renamed.run" })
	s.passes(partner, "A=1 B=2", "B=2")
	s.must(s.API.DeleteIntegration(ctx, s.name, integrations.DeleteRequest{}, new(integrations.Deletion)))
	s.passes(s.deployChanges("changes-kept"), "A=1 B=2", "A=1 B=2")
}

func TestChangesOnTwoNodes(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	other := nodetest.Join(t, "second", s.JoinToken(client.CreateJoinToken{}).Token)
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
