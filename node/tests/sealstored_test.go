package tests_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// plantInClear writes credentials into a node's ODB as earlier versions kept them.
func plantInClear(t *testing.T, dir string) {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(dir, "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	old := strings.NewReplacer(`"X-Plain":"one"`, `"Authorization":"Bearer hush-old-01"`, `"X-Plain":"two"`, `"Authorization":"Bearer hush-old-02"`,
		`"plain":"q"`, `"key":"hush-old-03"`, `/base?v=1`, `/base?v=1&token=hush-old-04`)
	done, err := db.Rewrite(t.Context(), 1, func(_, _ string, spec json.RawMessage) (json.RawMessage, error) {
		return json.RawMessage(old.Replace(string(spec))), nil
	})
	if err != nil || done.Specs != 4 {
		t.Fatalf("%+v, %v", done, err)
	}
}

// Credentials that an earlier version kept in clear are sealed at the first start:
// nothing shows them, the history holds, and what they are for goes on.
func TestCredentialsInClearAreSealed(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	asked := make(chan *http.Request, 10)
	far := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { asked <- r }))
	defer far.Close()
	dir := filepath.Join(testkit.DataDir(t), "node")
	p := nodetest.Up(t, kittest.Binary(t), dir)
	var revisions []int64
	for _, value := range []string{"one", "two"} {
		text := `{"kind":"outgoing","name":"far","spec":{"url":"` + far.URL + `/base?v=1","allow":["127.0.0.0/8"],"ping_every":"0s","headers":{"X-Plain":"` + value + `","Accept":"text/csv"},"query":{"plain":"q"}}}`
		applied, err := p.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "f.json", Text: text}}}))
		if err != nil {
			t.Fatal(err)
		}
		revisions = append(revisions, applied.Revision)
	}
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	plantInClear(t, dir)

	p = nodetest.Up(t, kittest.Binary(t), dir)
	s := &hush{t: t, p: p, http: trusting(t, p.CA), secrets: []string{"hush-"}}
	s.walk()
	export, err := p.API.Export(t.Context())
	if err != nil || !strings.Contains(string(export), "Accept: text/csv") || !strings.Contains(string(export), "Authorization: sealed:o1.") {
		t.Errorf("the export is %s, %v", export, err)
	}
	if again, err := p.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "f", Text: string(export)}}})); err != nil || len(again.Changes) > 0 {
		t.Errorf("the export applied again gives %+v, %v", again, err)
	}
	if report, err := p.API.Call(t.Context(), placementapi.CheckODB, wire.None{}); err != nil || report.Worst() == odb.FindingFault {
		t.Errorf("the ODB is %+v, %v", report, err)
	}
	wants := func(authorization string) {
		t.Helper()
		testkit.Succeeds(t, func() error { // a ping that the node sent earlier may arrive after this one
			if _, err := p.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "far"}); err != nil {
				return err
			}
			r := <-asked
			for len(asked) > 0 {
				r = <-asked
			}
			if r.Header.Get("Authorization") != authorization || r.URL.RawQuery != "v=1&key=hush-old-03&token=hush-old-04" {
				return fmt.Errorf("the remote system received %v %s", r.Header, r.URL)
			}
			return nil
		})
	}
	wants("Bearer hush-old-02")
	if _, err := p.API.Call(t.Context(), revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: revisions[0]})); err != nil {
		t.Fatal(err)
	}
	wants("Bearer hush-old-01")
	p.API.Close()
	s.http.CloseIdleConnections()
	if err := p.Stop(); err != nil {
		t.Error(err)
	}
	if err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		s.mustNotShow(path, string(text))
		return err
	}); err != nil {
		t.Error(err)
	}
}

// While a node of another version runs, credentials stay as that one can read them.
func TestCredentialsWaitForTheLastNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir := filepath.Join(testkit.DataDir(t), "node")
	n := nodetest.Start(t, nodetest.Options{Dir: dir})
	for _, value := range []string{"one", "two"} {
		n.Apply(`{kind: outgoing, name: far, spec: {url: "http://127.0.0.1:1/base?v=1", ping_every: 0s, headers: {X-Plain: ` + value + `}, query: {plain: q}}}`)
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	plantInClear(t, dir)
	report := func(version string) {
		t.Helper()
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(dir, "odb.sqlite")})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		other := odb.Member{ID: strings.Repeat("a", 26), Name: "other", By: "test", MemberReport: odb.MemberReport{Version: version}}
		if err := errors.Join(db.EnrolMember(t.Context(), other), db.ReportMember(t.Context(), other.ID, other.MemberReport)); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		version string
		clear   bool
	}{{"0.9", true}, {"test", false}} { // nodetest's own is test
		report(step.version)
		n := nodetest.Start(t, nodetest.Options{Dir: dir})
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(dir, "odb.sqlite")})
		if err != nil {
			t.Fatal(err)
		}
		history, err := db.History(t.Context(), odb.HistoryQuery{Kind: "outgoing", Limit: 10})
		if err != nil {
			t.Fatal(err)
		}
		db.Close()
		text, err := json.Marshal(history)
		if err != nil || strings.Contains(string(text), "hush-") != step.clear {
			t.Errorf("beside version %s the history is %s, %v", step.version, text, err)
		}
	}
}
