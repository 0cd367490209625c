package operations_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// partners are servers that count connections under "NAME" and POST requests under "NAME BODY".
type partners struct {
	mu      sync.Mutex
	seen    map[string]int
	servers map[string]*httptest.Server
}

func (p *partners) add(key string, n int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen[key] += n
	return p.seen[key]
}

// startPartners replaces each $NAME in definitions with the port of a new server.
func startPartners(t *testing.T, definitions string) (*partners, string) {
	p := &partners{seen: map[string]int{}, servers: map[string]*httptest.Server{}}
	return p, os.Expand(definitions, func(name string) string {
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			p.add(name+" "+string(body), 1)
		}))
		s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
			if state == http.StateNew {
				p.add(name, 1)
			}
		}
		s.Start()
		t.Cleanup(s.Close)
		p.servers[name] = s
		return s.URL[strings.LastIndex(s.URL, ":")+1:]
	})
}

func (p *partners) await(t *testing.T, keys ...string) {
	t.Helper()
	for _, key := range keys {
		testkit.Succeeds(t, func() error {
			if p.add(key, 0) == 0 {
				return fmt.Errorf("no partner has seen %q", key)
			}
			return nil
		})
	}
}

func (p *partners) expectOnly(t *testing.T, names ...string) {
	t.Helper()
	for name := range p.servers {
		if n := p.add(name, 0); n > 0 && !slices.Contains(names, name) {
			t.Fatalf("the partner %s has seen %d connections", name, n)
		}
	}
}

func resume(t *testing.T, n *nodetest.Node, items ...string) {
	t.Helper()
	kittest.Must(n.API.Call(t.Context(), pauseapi.ResumeClusterOp, wire.WithBody(pauseapi.ResumeCluster{Items: items, All: len(items) == 0})))(t)
}

// pauseStopped stops a node and pauses its ODB, as a salvage does. It returns the ODB's file.
func pauseStopped(t *testing.T, n *nodetest.Node) string {
	t.Helper()
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	settings, _, err := config.Load(n.Dir, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	db := kittest.Must(sqldb.Open(t.Context(), sqldb.Config{DSN: settings.ODB}))(t)
	defer db.Close()
	if err := (pause.Stopped{Dir: n.Dir, Cluster: settings.Cluster, ODB: db}).Pause(t.Context(), "of a test", false); err != nil {
		t.Fatal(err)
	}
	return kittest.Must(odb.ParseDSN(settings.ODB))(t).File
}

// awaitReason waits until a channel is paused for a reason that contains a text.
func awaitReason(t *testing.T, n *nodetest.Node, channel, text string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		all, err := n.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
		for _, c := range all.Channels {
			if c.Channel == channel && c.State == "paused" && strings.Contains(c.Reason, text) {
				return nil
			}
		}
		return fmt.Errorf("%s does not wait for %q in %+v: %w", channel, text, all.Channels, err)
	})
}

const pausedServices = `import { service } from "@signalbox/sdk";
export const send = service({ name: "send", handle(ctx, json: any) { ctx.conn.http("erp").post("/", { json }); } });
export const count = service({ name: "count", handle(ctx) { ctx.kv.set("n", 1); ctx.conn.http("bank").post("/", { json: 4 }); } });
export const pay = service({ name: "pay", handle(ctx, json: any) {
  ctx.once("pay", () => { ctx.conn.http("bank").post("/", { json }); ctx.invoke("send", json); return true; });
} });
`

const pausedConnections = `
- {kind: outgoing, name: erp, spec: {url: "http://127.0.0.1:$erp", allow: [127.0.0.1]}}
- {kind: outgoing, name: bank, spec: {url: "http://127.0.0.1:$bank", allow: [127.0.0.1]}}
- {kind: redis, name: main, spec: {addresses: ["127.0.0.1:$redis"]}}
- {kind: channel, name: orders, spec: {transport: topic, topic: {name: orders}, service: send, attempts: 1, max_wait: 0s}}
`

const everythingThatDials = pausedConnections + `
- {kind: security, name: oauth, spec: {type: oauth2, token_url: "http://127.0.0.1:$token", token_allow: [127.0.0.1], client_id: a, client_secret: b}}
- {kind: outgoing, name: crm, spec: {url: "http://127.0.0.1:$crm", allow: [127.0.0.1], security: oauth}}
- {kind: security, name: jwt, spec: {type: jwt, jwks_url: "http://127.0.0.1:$jwks", jwks_allow: [127.0.0.1], algorithms: [RS256], issuer: a, audience: b}}
- {kind: outgoing, name: files, spec: {type: sftp, host: 127.0.0.1, port: $files, allow: [127.0.0.1], username: a, password: b, sftp: {host_key: %[2]q}}}
- {kind: channel, name: inbox, spec: {transport: file, connection: files, service: send, file: {after: delete}}}
- {kind: channel, name: direct, spec: {path: /send, method: POST, service: send}}
- {kind: job, name: tick, spec: {service: signalbox.echo, interval: 1s}}
- {kind: job, name: held, spec: {service: signalbox.echo, interval: 1h}}
- {kind: backup, name: nightly, spec: {connection: files, cron: "0 3 29 2 *", passphrase: umbrella-kiosk-17-lantern}}
- {kind: monitoring, name: main, spec: {traces: {endpoint: "http://127.0.0.1:$traces", allow: [127.0.0.1]}}}
- {kind: alert, name: paused, spec: {condition: paused}}
- {kind: notifier, name: hook, spec: {type: webhook, url: "http://127.0.0.1:$hook", allow: [127.0.0.1]}}
- {kind: identity, name: sso, spec: {issuer: "http://127.0.0.1:$sso", client_id: a, allow: [127.0.0.1], roles: {a: admin}}}
- {kind: tunnel, name: relay, spec: {host: 127.0.0.1, port: $relay, allow: [127.0.0.1], username: a, remote_port: 20001, private_key: %[1]q, host_key: %[2]q}}
`

// provoke makes the requests that contact partners on demand. Only the partners judge the result.
func provoke(t *testing.T, n *nodetest.Node) {
	n.Do("POST", "/send", "0", "Content-Type", "application/json")
	n.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "crm"})
	n.API.Call(t.Context(), alertapi.TestNotifier, wire.Name{Name: "hook"})
	n.API.List(t.Context(), backupapi.ListBackupFiles, wire.Name{Name: "nightly"})
	n.API.SignInWithDevice(t.Context(), "sso", func(base.OIDCFlow) {})
}

// The original is paused too, so that every connection that a partner counts is a fault.
func TestPausedCopyContactsNoPartner(t *testing.T) {
	testkit.NoRerun(t)
	ctx, n := t.Context(), startHealthNode(t, nodetest.Options{})
	file := pauseStopped(t, n)
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	key := kittest.Must(ssh.MarshalPrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), ""))(t)
	p, definitions := startPartners(t, fmt.Sprintf(everythingThatDials, pem.EncodeToMemory(key), "SHA256:"+strings.Repeat("A", 43)))
	n.Deploy("paused", pausedServices)
	n.Apply(definitions)
	kittest.Must(n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte("1")})))(t)
	kittest.Must(n.API.Call(ctx, jobapi.PauseJob, wire.WithNameAndBody("held", jobapi.PauseJobs{})))(t)
	n.JoinToken(joinapi.CreateJoinToken{})
	var backup bytes.Buffer
	restore := recovery.RestoreConfig{
		File: filepath.Join(t.TempDir(), "a.sbx"), Passphrase: "umbrella-kiosk-17-lantern", Dir: filepath.Join(testkit.DataDir(t), "copy"), StartTunnels: true,
		Values: map[string]string{"name": "copy", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false", "alert_interval": "100ms"},
	}
	kittest.Must(n.API.Backup(ctx, restore.Passphrase, &backup))(t)
	writeFile(t, restore.File, backup.String())

	n.Stop()
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	provoke(t, n)
	if s := kittest.Must(n.API.Call(ctx, statusapi.GetStatus, wire.None{}))(t); s.Pause == nil || s.ODB.State == "up" {
		t.Fatalf("without the ODB, got the pause %+v and the ODB %+v", s.Pause, s.ODB)
	}
	n.Stop()
	kittest.Must(recovery.Restore(ctx, restore))(t)
	p.expectOnly(t)

	n = nodetest.Start(t, nodetest.Options{Dir: restore.Dir})
	p.await(t, "relay")
	if tokens := kittest.Must(n.API.List(ctx, joinapi.ListJoinTokens, wire.None{}))(t); len(tokens) > 0 {
		t.Errorf("the restore revived the join tokens %+v", tokens)
	}
	if job := kittest.Must(n.API.Call(ctx, jobapi.ShowJob, wire.Name{Name: "tick"}))(t); job.State != "paused" || !job.Next.IsZero() || job.Pause != nil {
		t.Errorf("a job of the paused cluster is shown as %+v", job)
	}
	second := join(t, n, "second")[1]
	revision := n.Health().Revision
	files := kittest.Must(n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "files"}))(t)
	kittest.Must(n.API.RenameDefinition(ctx, files, definitionapi.RenameDefinition{Name: "renamed"}))(t)
	kittest.Must(n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: revision})))(t)
	for _, bad := range []pauseapi.ResumeCluster{{}, {Items: []string{"erp"}}, {Items: []string{"outgoing/erp", "job/none"}}, {All: true, Items: []string{"job/tick"}}} {
		if _, err := n.API.Call(ctx, pauseapi.ResumeClusterOp, wire.WithBody(bad)); err == nil {
			t.Fatalf("%+v was accepted", bad)
		}
	}
	resume(t, n, "channel/inbox")
	awaitReason(t, n, "inbox", "outgoing/files")
	provoke(t, n)
	provoke(t, second)
	if _, err := n.API.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody("tick", jobapi.RunJob{})); err == nil {
		t.Error("a manual run was accepted")
	}
	awaitRun(t, n, odb.RunSkipped)
	if runs := runsIn(t, n, odb.RunDone); runs > 0 {
		t.Errorf("the job ran %d times", runs)
	}
	expect(t, n, healthapi.HealthWarning, "paused cluster/signalbox", "inactive tunnel/relay", "unresolved service/send", "backup-failed backup/nightly")
	review := kittest.Must(n.API.Call(ctx, pauseapi.GetPause, wire.None{}))(t)
	orders := review.Items[slices.IndexFunc(review.Items, func(i pauseapi.PausedItem) bool { return i.Name == "orders" })]
	if review.Waiting != 13 || orders.Backlog.Depth != 1 || !slices.Equal(orders.Needs, []string{"outgoing/erp"}) {
		t.Errorf("got the review %+v", review)
	}
	kittest.DeliverRestored(t, n.API)
	p.expectOnly(t, "relay")

	resume(t, second)
	provoke(t, second)
	p.await(t, "erp 1", "bank", "redis", "token", "jwks", "files", "traces", "hook", "sso")
	awaitRun(t, n, odb.RunDone)
	if job := kittest.Must(n.API.Call(ctx, jobapi.ShowJob, wire.Name{Name: "held"}))(t); job.Pause == nil {
		t.Error("the job has lost its own pause")
	}
	if all := kittest.Must(n.API.List(ctx, backupapi.ListBackupSchedules, wire.None{}))(t); !all[0].Paused {
		t.Error("the backup schedule has lost its own pause")
	}
}

func runsIn(t *testing.T, n *nodetest.Node, state odb.RunState) int {
	t.Helper()
	return len(kittest.Must(n.API.Call(t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: "tick", State: []string{string(state)}}))(t).Items)
}

func awaitRun(t *testing.T, n *nodetest.Node, state odb.RunState) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		if runsIn(t, n, state) == 0 {
			return fmt.Errorf("no run is %s", state)
		}
		return nil
	})
}

func TestMessagesWaitForPausedConnections(t *testing.T) {
	testkit.NoRerun(t)
	ctx, n := t.Context(), startHealthNode(t, nodetest.Options{})
	pauseStopped(t, n)
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	p, definitions := startPartners(t, pausedConnections+`
- {kind: channel, name: pay, spec: {transport: topic, topic: {name: pay}, service: pay, attempts: 1, max_wait: 0s}}
- {kind: channel, name: count, spec: {transport: topic, topic: {name: count}, service: count, attempts: 1, max_wait: 0s}}
- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
- {kind: channel, name: inbox, spec: {transport: file, connection: inbox, service: send, attempts: 1, file: {settle: 0s, every: 50ms}}}
`)
	n.Deploy("paused", pausedServices)
	n.Apply(definitions)
	writeFile(t, filepath.Join(n.Dir, "files", "inbox", "a.json"), "3")
	for topic, body := range map[string]string{"orders": "1", "pay": "2", "count": "4"} {
		kittest.Must(n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody(topic, topicapi.Publish{Body: []byte(body)})))(t)
	}
	resume(t, n, "outgoing/bank", "outgoing/inbox", "channel/orders", "channel/pay", "channel/count", "channel/inbox")
	awaitReason(t, n, "count", "redis/main")
	awaitReason(t, n, "pay", "redis/main")
	kittest.Must(n.API.DeleteDefinition(ctx, kittest.Must(n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "redis", Name: "main"}))(t), ""))(t)
	for _, channel := range []string{"orders", "pay", "inbox"} {
		awaitReason(t, n, channel, "outgoing/erp")
	}
	p.expectOnly(t, "bank")

	resume(t, n, "outgoing/erp")
	for _, request := range []string{"erp 1", "erp 2", "erp 3", "bank 2", "bank 4"} {
		if p.await(t, request); p.add(request, 0) != 1 {
			t.Errorf("%q arrived %d times", request, p.add(request, 0))
		}
	}
}
