package operations_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/healthapi"
)

func fileChannel(more string) string {
	return `
- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
- {kind: channel, name: files, spec: {transport: file, connection: inbox, service: work, attempts: 1, file: {pattern: "*.json", settle: 0s, every: 20ms}` + more + "}}\n"
}

func TestFailedFile(t *testing.T) {
	for name, settings := range map[string]string{
		"in the message log":        "",
		"only in the failed folder": "- {kind: monitoring, name: default, spec: {messages: {keep: none}}}\n",
	} {
		t.Run(name, func(t *testing.T) {
			n := startHealthNode(t, nodetest.Options{})
			n.Deploy("work", services)
			n.Apply(fileChannel("") + settings)
			writeFile(t, filepath.Join(n.Dir, datadir.Files, "inbox", "order.json"), `{"fail":true}`)
			if f := expect(t, n, healthapi.HealthWarning, "unresolved service/work").Findings[0]; f.Value != 1 {
				t.Errorf("one file counts as %+v", f)
			}
		})
	}
}

// One file fails in the service, and later ones before they reach it.
func TestFindingsShowTheirOwnErrors(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services)
	n.Apply(fileChannel(""))
	drop := func(name, text string, want map[string]string) {
		t.Helper()
		writeFile(t, filepath.Join(n.Dir, datadir.Files, "inbox", name), text)
		await(t, n, func(h healthapi.ClusterHealth) error {
			for _, f := range h.Findings {
				if part, ok := want[fmt.Sprint(f.Name, " ", f.Value)]; !ok || !strings.Contains(f.Detail, part) {
					return fmt.Errorf("got %+v, want %q", f, want)
				}
			}
			if len(h.Findings) != len(want) {
				return fmt.Errorf("want %q", want)
			}
			return nil
		})
	}
	drop("a.json", `{"fail":true}`, map[string]string{"work 1": "a.json: "})
	drop("b.json", `{x`, map[string]string{"work 1": "boom", "files 1": "'x'"})
	drop("c.json", `{y`, map[string]string{"work 1": "boom", "files 2": "'y'"})
}

func TestSilentChannel(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services)
	n.Apply(fileChannel(", expect_every: 1s"))
	expect(t, n, healthapi.HealthWarning, "channel-silent channel/files")
	n.Apply(fileChannel(", expect_every: 1h"))
	expect(t, n, healthapi.HealthOK)
}

func TestChannelDown(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services+`export const create = service({ name: "create", handle(ctx) { ctx.conn.sql("db").exec("CREATE TABLE orders(id INTEGER PRIMARY KEY)"); } });`)
	n.Apply(`
- {kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: shop.db}}
- {kind: channel, name: rows, spec: {transport: sql, connection: db, service: work, sql: {table: orders, mode: position}}}`)
	if f := expect(t, n, healthapi.HealthCritical, "channel-down channel/rows").Findings[0]; !strings.Contains(f.Detail, "orders") {
		t.Errorf("the finding does not name the missing table: %+v", f)
	}
	kittest.Must(n.API.Invoke(t.Context(), "create", json.RawMessage(`{}`), ""))(t)
	expect(t, n, healthapi.HealthOK)
}

func TestBacklogAndDeadLetters(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services+`export const fill = service({ name: "fill", handle(ctx) { for (let i = 0; i < 4; i++) ctx.publish("orders", { fail: true }); return {}; } });`)
	subscription := func(more string) string {
		return "- {kind: channel, name: orders, spec: {transport: topic, topic: {name: orders}, service: work, attempts: 1" + more + "}}\n"
	}
	n.Apply(subscription(", enabled: false") + `
- {kind: channel, name: fill, spec: {path: /fill, method: POST, service: fill}}
- {kind: alert, name: backlog, spec: {condition: backlog, threshold: 4}}`)
	post(t, n, 1, "/fill", `{}`, http.StatusOK)
	expectValue(t, n, "backlog", 4)
	expect(t, n, healthapi.HealthWarning, "backlog channel/orders")

	n.Apply(subscription(""))
	expectValue(t, n, "unresolved", 4)
	expect(t, n, healthapi.HealthWarning, "unresolved service/work")
	discardAll(t, n)
	expect(t, n, healthapi.HealthOK)
}
