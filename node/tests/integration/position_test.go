package integration_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/node/wire/todoapi"
)

// idReceiver is an API that notes the ID of each record that it accepts.
type idReceiver struct {
	mu     sync.Mutex
	ids    []int
	keys   map[string]bool
	before func(id int) (status int) // nil or 0 accepts the record
}

func (p *idReceiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var record struct{ ID int }
	body, _ := io.ReadAll(r.Body)
	_ = json.Unmarshal(body, &record)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.before != nil {
		if status := p.before(record.ID); status != 0 {
			w.WriteHeader(status)
			return
		}
	}
	if key := r.Header.Get("Idempotency-Key"); key == "" || !p.keys[key] {
		p.ids, p.keys[key] = append(p.ids, record.ID), true
	}
}

func (p *idReceiver) on(before func(id int) int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.before = before
}

func (p *idReceiver) take() (ids []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	ids, p.ids = p.ids, nil
	return ids
}

// deployPosition deploys an integration that reads the rows 1 to 3.
func (s *site) deployPosition(replacements ...string) (database, *idReceiver) {
	db, api := s.useDatabase("sqlite"), &idReceiver{keys: map[string]bool{}}
	s.exec(db, "CREATE TABLE source (id integer PRIMARY KEY, qty integer DEFAULT 1)", "INSERT INTO source (id) VALUES (1), (2), (3)")
	s.serve("api", "", api.ServeHTTP)
	s.deploy("position", replacements...)
	return db, api
}

func (s *site) position() (p integrationapi.StoredPosition) {
	s.get("/position", &p)
	return p
}

func (s *site) setPosition(change integrationapi.PositionChange) error {
	_, err := s.API.Call(s.t.Context(), integrationapi.SetIntegrationPosition, wire.WithNameAndBody(s.name, change))
	return err
}

func (s *site) loads(api *idReceiver, want string) {
	s.t.Helper()
	s.runJob()
	s.await(integrationapi.RunDone)
	s.equal("delivered", api.take(), want)
}

func (s *site) awaitEmptyTodo() {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		list, err := s.API.Call(s.t.Context(), todoapi.ListTodo, wire.None{})
		if len(list.Items) > 0 {
			return fmt.Errorf("To do has %+v", list.Items)
		}
		return err
	})
}

func TestPositionThroughLifeCycle(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db, api := s.deployPosition()
	s.loads(api, "[1 2 3]")

	s.saveEdited(false, func(m *model.Model) { m.Service = "position-renamed.run" })
	s.equal("the position after a rename", s.position().Value, "3")
	s.exec(db, "INSERT INTO source (id) VALUES (4)")
	s.loads(api, "[4]")

	s.saveEdited(false, func(m *model.Model) { m.Source.Position.Overlap = "100" })
	s.loads(api, "[]")
	s.loads(api, "[]")

	s.saveEdited(false, func(m *model.Model) {
		m.Source.Position.Field, m.Source.Query.SQL = "number", "SELECT id, id AS number FROM source WHERE id > :since"
	})
	s.exec(db, "INSERT INTO source (id) VALUES (5)")
	s.runJob()
	s.failed("belongs to another field")
	s.must(s.setPosition(integrationapi.PositionChange{Confirm: true}))
	s.loads(api, "[5]")
	s.awaitEmptyTodo()

	s.saveEdited(false, func(m *model.Model) { m.Source.Position.Type, m.Source.Position.Overlap = "date", "" })
	s.refused(s.setPosition(integrationapi.PositionChange{Confirm: true}), "set a value instead")
	s.refused(s.setPosition(integrationapi.PositionChange{Value: "2999-01-01"}), "in the future")
	s.equal("the reason", s.position().Held, integrationapi.PositionChanged)

	s.must(s.API.Do(t.Context(), integrationapi.DeleteIntegration, wire.WithNameAndBody(s.name, integrationapi.DeleteRequest{})))
	s.deploy("position")
	s.loads(api, "[1 2 3 4 5]")
}

func TestPositionIsSetDuringARun(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, api := s.deployPosition()
	set := sync.OnceValue(func() error { return s.setPosition(integrationapi.PositionChange{Value: "2"}) })
	api.on(func(int) int {
		_ = set() // checked below
		return 0
	})
	s.loads(api, "[1 2 3]")
	s.must(set())
	s.loads(api, "[2 3]")
}

func TestPositionWithOverlappingRuns(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, api := s.deployPosition("retries: 0", "overlap: allow")
	start := func() error { return s.API.Do(t.Context(), integrationapi.RunIntegration, wire.Name{Name: s.name}) }
	startSecond := sync.OnceValue(start)
	api.on(func(int) int {
		_ = startSecond() // checked below
		return 0
	})
	s.must(start())
	s.done(3, 0, 0)
	s.must(startSecond())
	s.done(0, 1, 0)
	s.equal("delivered", api.take(), "[1 2 3]")
}

func TestPositionAfterRestore(t *testing.T) {
	t.Parallel()
	for method, isHeld := range map[string]bool{"POST, path: /items": true, `PUT, path: "/items/{id}"`: false} {
		s := newSite(t)
		fields := map[bool]string{true: "fields: [", false: "fields: [{to: params.id, value: id}, "}[isHeld]
		db, api := s.deployPosition("POST, path: /items", method, "fields: [", fields)
		s.loads(api, "[1 2 3]")
		s.exec(db, "INSERT INTO source (id) VALUES (4)")
		restore := s.backUp()
		s.loads(api, "[4]")

		restored, _ := restore(recovery.RestoreConfig{})
		restored.name, restored.awaited = s.name, s.awaited
		if isHeld {
			restored.runJob()
			restored.failed("from a backup")
			restored.equal("the reason", restored.position().Held, integrationapi.PositionRestored)
			restored.must(restored.setPosition(integrationapi.PositionChange{Confirm: true}))
		}
		restored.loads(api, "[4]")
		restored.awaitEmptyTodo()
	}
}

// The job has no retry, so another of its runs continues, and reads a further row.
func TestPositionAfterKill(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	dir := testkit.DataDir(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, kittest.Binary(t), dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up()
	db, api := s.deployPosition("retries: 0", "retries: 0, lost: leave, overlap: allow")
	var killed atomic.Bool
	api.on(func(id int) int {
		if id == 2 && !killed.Load() {
			process.Kill()
			killed.Store(true)
		}
		return 0
	})
	s.runJob()
	testkit.Eventually(t, "the node is killed", killed.Load)
	s.exec(db, "INSERT INTO source (id) VALUES (4)")

	_, s = up()
	s.name = "position"
	s.equal("the position", s.position().Value, "")
	s.loads(api, "[1 2 3 4]")
	s.equal("the position", s.position().Value, "4")
}

// Record 1 changes after the first page was read, so record 3 moves onto that page.
func TestPositionWithShiftingPages(t *testing.T) {
	t.Parallel()
	const old = `{"id":%d,"at":"2020-01-0%[1]dT00:00:00Z"}`
	record := func(id int) string { return fmt.Sprintf(old, id) }
	s, api := newSite(t), &idReceiver{keys: map[string]bool{}}
	s.serve("api", "", api.ServeHTTP)
	var hasShifted atomic.Bool
	changed := fmt.Sprintf(`{"id":1,"at":%q}`, time.Now().UTC().Format(time.RFC3339))
	s.serve("crm", "", func(w http.ResponseWriter, r *http.Request) {
		pages := map[string][]string{"1": {record(1), record(2)}}
		if hasShifted.Swap(true) {
			pages = map[string][]string{"1": {record(2), record(3)}, "2": {record(4), changed}}
		}
		respond("["+strings.Join(pages[r.FormValue("page")], ",")+"]")(w, r)
	})
	const request = "request: {connection: crm, params: {since: $meta.position}, paging: {style: page, start: 1}} #"
	s.deploy("position", "query:", request, "field: id, type: integer, overlap: 0", "field: at, type: datetime")
	s.loads(api, "[1 2 4 1 3]")
}

func TestRehearsalAtAPosition(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db, api := s.deployPosition()
	s.loads(api, "[1 2 3]")
	s.exec(db, "INSERT INTO source (id) VALUES (4)")
	r := s.rehearse(s.modelChange("position", "ORDER BY id", "AND id NOT IN (1, 4) ORDER BY id"))
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: 1})
	s.equal("the differences from row 3 on", len(r.Differences), 1)
	s.loads(api, "[4]")

	const search = "steps: [{name: found, lookup: {request: {connection: api, body: [{to: id, value: id}]}}}]\ntargets:"
	s.deploy("position", "targets:", search)
	r = s.rehearse(s.modelChange("position", "targets:", search, "json.id", "json.number"))
	s.equal("the verdict with a POST", r.Verdict, rehearsalapi.VerdictNotRehearsed)
	s.equal("the requests", api.take(), "[]")
}

func TestEditorLoadsOnlyWhatIsNew(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	var searches atomic.Int32
	s.serve("crm", "", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch request := r.Method + " " + r.RequestURI + " " + string(body); request {
		case `POST /v1/contacts?since=1970-01-01T00%3A00%3A00Z {"kind":"person"}`:
			respond(`{"items":[{"id":1,"modified":"2021-03-01T10:00:00Z"}]}`)(w, r)
		case `POST /v1/search {"contact":"1"}`:
			searches.Add(1)
			respond(`[{"city":"Bonn"}]`)(w, r)
		default:
			t.Errorf("got the request %s", request)
		}
	})
	d := newDraft(t, s.Node, "only-new")
	d.set(`{"source":{"request":{"connection":"crm","path":"/contacts","body":[{"to":"kind","value":{"constant":"person"}}]}}}`)
	found := d.analyze(integrationapi.Sample{Fetch: true}, nil)
	d.has(found, `{"path":"modified","type":"datetime"}`, `"records":"items[]"`)
	d.sample = integrationapi.Sample{Records: found.Records}
	d.has(d.preview(), `"at":"source.position.field","code":"required"`)

	d.set(`{"source":{"position":{"field":"modified"}},"steps":[{"name":"place","lookup":{"request":` +
		`{"connection":"crm","path":"/search","body":[{"to":"contact","value":{"from":"id"}}]}}}]}`)
	d.has(d.preview().Error, "allow it for previews")
	s.equal("searches without consent", searches.Load(), 0)
	d.sample.Post = []string{"crm /search"}
	d.has(d.preview(), `"$place":{"city":"Bonn"}`, `"problems":[]`)
	d.save()

	renamed := d.analyze(integrationapi.Sample{}, map[string]string{"modified": "changed", "id": "number"})
	d.has(renamed.Model, `"field":"changed"`, `{"to":"contact","value":{"from":"number"}}`)
}

func TestSaveWarnsOfPosition(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deployPosition()
	for want, edit := range map[string]func(*model.Model){
		"":                                func(m *model.Model) { m.Source.Position.Overlap = "100" },
		"belongs to the former field":     func(m *model.Model) { m.Source.Position.Field = "qty" },
		"applies only to new records; to": func(m *model.Model) { m.Targets[0].HTTP.Path = "/other" },
	} {
		opened := kittest.Must(s.API.Call(t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(t)
		edit(&opened.Model)
		request := integrationapi.SaveRequest{Model: opened.Model, Base: opened.Base, DryRun: true}
		got := strings.Join(kittest.Must(s.API.Call(t.Context(), integrationapi.SaveIntegration, wire.WithBody(request)))(t).Warnings, "; ")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("the warnings are %q, want %q", got, want)
		}
	}
}
