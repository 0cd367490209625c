package admin_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/iotest"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/ops/backup/backupadmin"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// schedules is a backupadmin.Schedules whose files behave as their names say.
type schedules struct {
	backupadmin.Schedules
	lock sync.Mutex
}

func (s *schedules) Exclusive() *sync.Mutex { return &s.lock }

func (*schedules) List(context.Context) ([]backupapi.BackupSchedule, error) {
	return []backupapi.BackupSchedule{{Name: "nightly"}}, nil
}

func (*schedules) Start(_ context.Context, name, _ string) (backupapi.BackupSchedule, error) {
	return backupapi.BackupSchedule{Name: name}, nil
}

func (*schedules) Resume(_ context.Context, name string) (backupapi.BackupSchedule, error) {
	return backupapi.BackupSchedule{Name: name}, nil
}

func (*schedules) Files(context.Context, string) ([]backupapi.BackupFile, error) {
	return []backupapi.BackupFile{{Name: "intact"}}, nil
}

const storedSize = 100_000

func (*schedules) Read(_ context.Context, _, file string, use func(io.Reader, int64) error) error {
	content := io.Reader(strings.NewReader(strings.Repeat("x", storedSize)))
	switch file {
	case "shorter":
		return use(content, storedSize+1)
	case "longer":
		return use(content, storedSize-1)
	case "disconnects":
		return use(io.MultiReader(io.LimitReader(content, storedSize/2), iotest.ErrReader(io.ErrClosedPipe)), storedSize)
	}
	return use(content, storedSize)
}

func backupScheduleCalls(t *testing.T, c *client.Client) {
	t.Helper()
	must2(c.List(t.Context(), backupapi.ListBackupSchedules, wire.None{}))(t)
	must2(c.Call(t.Context(), backupapi.RunBackup, wire.Name{Name: "nightly"}))(t)
	must2(c.Call(t.Context(), backupapi.ResumeBackup, wire.Name{Name: "nightly"}))(t)
	must2(c.List(t.Context(), backupapi.ListBackupFiles, wire.Name{Name: "nightly"}))(t)
	must(t, c.DownloadBackup(t.Context(), "nightly", "intact", io.Discard))
}

func TestDownloadIsCompleteOrFails(t *testing.T) {
	t.Parallel()
	c := newRig(t).as(t, odb.Admin)
	var got bytes.Buffer
	if err := c.DownloadBackup(t.Context(), "nightly", "intact", &got); err != nil || got.Len() != storedSize {
		t.Errorf("downloaded %d bytes, want %d: %v", got.Len(), storedSize, err)
	}
	for _, file := range []string{"shorter", "longer", "disconnects"} {
		if err := c.DownloadBackup(t.Context(), "nightly", file, io.Discard); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%s: got %v, want a truncated response", file, err)
		}
	}
}

const (
	vaultYAML   = "- {kind: outgoing, name: vault, spec: {type: folder, folder: {root: vault}}}\n"
	nightlyYAML = "- {kind: backup, name: nightly, spec: {connection: vault, passphrase: " + goodPassphrase + "}}\n"
)

func documents(text string) []projectapi.Document {
	return []projectapi.Document{{Name: "b.yaml", Text: text}}
}

func TestOnlyAdminsChangeBackupSchedules(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	apply := func(role odb.Role, text string) (revisionapi.Applied, error) {
		return r.as(t, role).Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents(text)}))
	}
	before := must2(apply(odb.Developer, vaultYAML))(t).Revision
	revision := must2(apply(odb.Admin, nightlyYAML))(t).Revision
	exported := string(r.call(t, http.MethodGet, "/api/v1/export", "").body)
	body := func(v any) string { return string(must2(json.Marshal(v))(t)) }
	files := func(text string) string { return body(projectapi.PlanRequest{Documents: documents(text)}) }
	const spec = `"spec":{"connection":"vault","passphrase":"` + goodPassphrase + `"}`
	for name, request := range map[string][3]string{
		"create":            {"POST", "definitions/backup", `{"name":"second",` + spec + `}`},
		"guess by saving":   {"PUT", "definitions/backup/nightly", `{` + spec + `}`},
		"guess by planning": {"POST", "plan", files(nightlyYAML)},
		"rename":            {"POST", "definitions/backup/nightly/rename", `{"name":"other"}`},
		"delete":            {"DELETE", "definitions/backup/nightly", ""},
		"apply":             {"POST", "apply", files(strings.Replace(exported, "connection: vault", "connection: vault\n  keep: 1", 1))},
		"rollback":          {"POST", "rollback", body(revisionapi.RollbackRequest{Revision: before})},
		"rollback, dry":     {"POST", "rollback", body(revisionapi.RollbackRequest{Revision: before, DryRun: true})},
		"change connection": {"PUT", "definitions/outgoing/vault", `{"spec":{"type":"folder","folder":{"root":"elsewhere"}}}`},
		"plan connection":   {"POST", "plan", files(strings.Replace(vaultYAML, "root: vault", "root: elsewhere", 1))},
		"rename connection": {"POST", "definitions/outgoing/vault/rename", `{"name":"other"}`},
	} {
		got := r.call(t, request[0], "/api/v1/"+request[1], request[2], "Authorization", "Bearer "+r.tokens[odb.Developer], "If-Match", `"1"`)
		if got.status != http.StatusForbidden || !strings.Contains(string(got.body), "requires the role admin") {
			t.Errorf("%s: got %d %s, want 403", name, got.status, got.body)
		}
	}
	if applied, err := apply(odb.Developer, exported); err != nil || applied.Revision != revision {
		t.Errorf("a developer applies the unchanged export: revision %d, want %d: %v", applied.Revision, revision, err)
	}
	must2(apply(odb.Developer, strings.ReplaceAll(vaultYAML, "vault", "unused")))(t)
	must2(r.as(t, odb.Admin).Call(t.Context(), revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: before})))(t)
}

func TestBackupScheduleIsValidated(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	c := newRig(t).as(t, odb.Admin)
	plan := func(text string) (projectapi.Plan, error) {
		return c.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: documents(text)}))
	}
	for spec, pointer := range map[string]string{
		"passphrase: hush-short":                          "/passphrase",
		"passphrase: {ref: 'env:HUSH'}":                   "/passphrase",
		"passphrase: {ref: 'file:/etc/hush'}":             "/passphrase",
		"keep: 1":                                         "/passphrase",
		"passphrase: " + goodPassphrase + ", keep: 0":     "/keep",
		"passphrase: " + goodPassphrase + ", cron: never": "/cron",
		"passphrase: " + goodPassphrase + ", zone: Mars":  "/zone",
		"passphrase: " + goodPassphrase + ", path: ../up": "/path",
		"passphrase: " + goodPassphrase + ", path: /abs":  "/path",
	} {
		_, err := plan(vaultYAML + "- {kind: backup, name: b, spec: {connection: vault, " + spec + "}}")
		if p := problemOf(t, err, http.StatusUnprocessableEntity); len(p.Errors) != 1 || p.Errors[0].Pointer != pointer || strings.Contains(p.Error(), "hush") {
			t.Errorf("%s: got %+v, want one error at %s", spec, p, pointer)
		}
	}
	planned := must2(plan("- {kind: outgoing, name: vault, spec: {url: 'https://erp.example'}}\n" + nightlyYAML))(t)
	if len(planned.Warnings) != 1 || !strings.Contains(planned.Warnings[0], "has type http, so every backup will fail") {
		t.Errorf("a connection without files: warnings %q", planned.Warnings)
	}
}

// roundTripFunc is an http.RoundTripper.
type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// The node's response to a cancellation can reach the client before the connection is closed.
func TestCanceledBackupReportsItsContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	transport := roundTripFunc(func(r *http.Request) (*http.Response, error) {
		cancel()
		return &http.Response{StatusCode: 499, Request: r, Body: io.NopCloser(strings.NewReader(`{"code":"timeout","detail":"the client disconnected"}`))}, nil
	})
	c := must2(client.New(client.Config{URLs: []string{"https://node.example"}, Token: "t", HTTP: &http.Client{Transport: transport}}))(t)
	if _, err := c.Backup(ctx, goodPassphrase, io.Discard); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}
