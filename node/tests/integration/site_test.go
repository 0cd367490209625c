package integration_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
)

// site is a node with the folder "out". Its methods concern the integration that was deployed last.
type site struct {
	*nodetest.Node
	t       *testing.T
	admin   *http.Client
	in, out string
	name    string
	last    integrationapi.Run // the run that await returned last
	awaited map[string]bool    // attempts that await has returned

	editCode func(m model.Model, files map[string][]byte) // changes the generated package; it may be nil
}

func newSite(t *testing.T) *site {
	t.Helper()
	return newSiteWith(t, nodetest.Options{})
}

func newSiteWith(t *testing.T, o nodetest.Options) *site {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	return siteOf(t, nodetest.Start(t, o))
}

func siteOf(t *testing.T, n *nodetest.Node) *site {
	t.Helper()
	s := &site{Node: n, t: t, out: filepath.Join(n.Dir, "files", "out"), awaited: map[string]bool{}}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(s.read(n.CA)))
	s.admin = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}
	t.Cleanup(s.admin.CloseIdleConnections)
	n.Apply(`{kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}`)
	return s
}

// sub runs a subtest on the same node.
func (s *site) sub(name string, test func(s *site)) {
	s.t.Run(name, func(t *testing.T) {
		testkit.NoRerun(t)
		inner, n := *s, *s.Node
		inner.t, inner.Node, n.T = t, &n, t
		test(&inner)
	})
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) equal(what string, got, want any) {
	s.t.Helper()
	if g, w := fmt.Sprint(got), fmt.Sprint(want); g != w {
		s.t.Errorf("%s:\n got %.1500q\nwant %.1500q", what, g, w)
	}
}

func (s *site) read(path ...string) string {
	s.t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	s.must(err)
	return string(content)
}

// files returns the names in the folder "out" that match a pattern.
func (s *site) files(pattern string) []string {
	s.t.Helper()
	names, err := fs.Glob(os.DirFS(s.out), pattern)
	s.must(err)
	return names
}

// connect defines an outgoing connection to a server on the loopback interface.
func (s *site) connect(name, format string, args ...any) {
	s.t.Helper()
	s.Apply(fmt.Sprintf("{kind: outgoing, name: %s, spec: {allow: [127.0.0.1], %s}}", name, fmt.Sprintf(format, args...)))
}

// useSFTP defines the connection "sftp", and makes drop use its server.
func (s *site) useSFTP() {
	s.t.Helper()
	server := testservers.OpenSSH(s.t)
	s.connect("sftp", "type: sftp, host: 127.0.0.1, port: %d, username: %s, sftp: {folder: %q, private_key: %q, host_key: %q}",
		server.Port, server.User, server.Root, server.Key, server.Fingerprints["ed25519"])
	s.in = server.Root
}

// deploy generates and deploys testdata/FILE.yaml, after replacing pairs of old and new text. The connection
// "inbox" stands for a new folder.
func (s *site) deploy(file string, replacements ...string) {
	s.t.Helper()
	m, err := generate.Parse([]byte(strings.NewReplacer(replacements...).Replace(s.read("testdata", file+".yaml"))))
	s.must(err)
	if m.Source.Channel["connection"] == "inbox" {
		m.Source.Channel["connection"], s.in = m.Name, filepath.Join(s.Dir, "files", m.Name)
		s.Apply(fmt.Sprintf("{kind: outgoing, name: %s, spec: {type: folder, folder: {root: %[1]s}}}", m.Name))
	}
	s.deployModel(m)
}

// deployModel does what the commands generate, deploy and apply do.
func (s *site) deployModel(m model.Model) {
	s.t.Helper()
	result := generate.Generate(m)
	if !generate.Valid(result.Problems) {
		s.t.Fatalf("%s is invalid: %+v", m.Name, result.Problems)
	}
	files := map[string][]byte{}
	for path, text := range result.Files {
		files[path] = []byte(text)
	}
	if s.editCode != nil {
		s.editCode(m, files)
	}
	_, err := s.API.Call(s.t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage(m.Name, files)}}))
	s.must(err)
	for _, d := range slices.Concat(result.Queues, result.Definitions) {
		text, err := json.Marshal(map[string]any{"kind": d.Kind, "name": d.Name, "spec": d.Spec})
		s.must(err)
		s.Apply(string(text))
	}
	s.name = m.Name
}

// drop puts a file into the integration's inbox.
func (s *site) drop(name, content string) {
	s.t.Helper()
	hidden := filepath.Join(s.in, ".new")
	s.must(os.MkdirAll(s.in, 0o700))
	s.must(os.WriteFile(hidden, []byte(content), 0o644))
	s.must(os.Rename(hidden, filepath.Join(s.in, name)))
}

func (s *site) post(body string) {
	s.t.Helper()
	if got := s.Do(http.MethodPost, "/"+s.name, body, "Content-Type", "application/json"); got.Status != http.StatusAccepted {
		s.t.Fatalf("got %d %s; want 202", got.Status, got.Body)
	}
}

func (s *site) runJob() jobapi.Run {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		runs, err := s.API.Call(s.t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
		if slices.ContainsFunc(runs.Items, func(r jobapi.Run) bool { return r.State == "started" }) {
			return fmt.Errorf("the job %s is still running", s.name)
		}
		return err
	})
	run, err := s.API.Call(s.t.Context(), jobapi.RunJobOp, wire.WithNameAndBody(s.name, jobapi.RunJob{}))
	s.must(err)
	return run
}

func (s *site) get(path string, into any) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, s.Control+"/api/v1/integrations/"+s.name+path, http.NoBody)
	s.must(err)
	req.Header.Set("Authorization", "Bearer "+s.Token)
	resp, err := s.admin.Do(req)
	s.must(err)
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		s.t.Fatalf("GET %s returned %s", req.URL.Path, resp.Status)
	}
	s.must(json.NewDecoder(resp.Body).Decode(into))
}

// await waits for a run to reach one of the given states anew.
func (s *site) await(states ...string) integrationapi.Run {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		var activity integrationapi.Activity
		s.get("/runs", &activity)
		for _, run := range slices.Backward(activity.Runs) {
			if id := run.ID + run.State; slices.Contains(states, run.State) && !s.awaited[id] {
				s.last, s.awaited[id] = run, true
				return nil
			}
		}
		jobRuns, _ := s.API.Call(s.t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
		return fmt.Errorf("%s has no new run in the states %v: %+v; runs of its job: %+v", s.name, states, activity.Runs, jobRuns.Items)
	})
	return s.last
}

// done checks the counts of the next run.
func (s *site) done(written, skipped, rejected int64) {
	s.t.Helper()
	want := integrationapi.Counts{Read: written + skipped + rejected, Written: written, Skipped: skipped, Rejected: rejected}
	run := s.await(integrationapi.RunDone, integrationapi.RunFailed)
	want.Repeated, want.Asked = run.Counts.Repeated, run.Counts.Asked // they are no outcomes
	if run.State != integrationapi.RunDone || run.Counts != want {
		s.t.Fatalf("got the run %+v, which rejected %+v; want %+v", run, s.rejections(), want)
	}
}

// failed checks the error of the next run.
func (s *site) failed(reason string) {
	s.t.Helper()
	if run := s.await(integrationapi.RunDone, integrationapi.RunFailed); run.State != integrationapi.RunFailed || !strings.Contains(run.Error, reason) {
		s.t.Fatalf("got the run %+v; want the error %q", run, reason)
	}
}

func (s *site) rejections() []integrationapi.RejectedRecord {
	s.t.Helper()
	var page integrationapi.RejectedRecords
	s.get("/rejected?run="+s.last.ID, &page)
	return page.Items
}

// rejected checks that the last run rejected a line, and returns the record's ID.
func (s *site) rejected(line int, reason string) string {
	s.t.Helper()
	records := s.rejections()
	i := slices.IndexFunc(records, func(r integrationapi.RejectedRecord) bool {
		return r.Line == line && strings.Contains(r.Reason, reason)
	})
	if i < 0 {
		s.t.Fatalf("got the rejected records %+v; want line %d with %q", records, line, reason)
	}
	return records[i].ID
}

// deadLetter waits for the integration's only unresolved message.
func (s *site) deadLetter() (id string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name, Unresolved: true})
		if len(page.Items) != 1 {
			return fmt.Errorf("got the unresolved messages %+v, %w; want one", page.Items, err)
		}
		id = page.Items[0].ID
		return nil
	})
	return id
}

// resend resends a message or a rejected record, with a correction unless that is empty.
func (s *site) resend(id, correction string) {
	s.t.Helper()
	in := messageapi.Resend{IDs: []string{id}}
	if correction != "" {
		in.Input = &correction
	}
	out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(in))
	if err != nil || len(out.Items) != 1 || out.Items[0].Outcome != "done" {
		s.t.Fatalf("the resend returned %+v, %v", out, err)
	}
}
