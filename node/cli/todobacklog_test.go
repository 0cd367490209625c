package cli_test

import (
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// queue creates a disabled subscription with a message for each of the partner's paths.
func (d *todoDesk) queue(name string, paths ...string) {
	d.t.Helper()
	d.signalbox("set", "channel", name, "transport=topic", "topic.name="+name, "service=call", "enabled=false")
	d.publish(name, paths...)
}

func (d *todoDesk) publish(topic string, paths ...string) {
	d.t.Helper()
	for _, path := range paths {
		d.signalbox("topics", "publish", topic, "-d", `{"path": "`+path+`"}`)
	}
}

func TestTodoCommandsCompleteOrphanedBacklogs(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	d := newTodoDesk(t, nodetest.Options{})
	for _, name := range []string{"moved", "purged", "undone"} {
		d.queue(name, name, name)
		d.signalbox("delete", "channel", name)
	}
	d.await("backlog move moved 2", "backlog move purged 2", "backlog move undone 2")

	d.enter(command.ExitDone, d.printed("move moved", "topics move"), "CHANNEL", "call")
	d.enter(command.ExitDone, d.printed("move purged", "topics purge"))
	outdated := d.printed("move undone", "topics purge")
	d.enter(command.ExitDone, d.printed("move undone", "revert"), " --dir", " --yes --dir")
	d.enter(command.ExitConflict, outdated)
	d.signalbox("set", "channel", "undone", "enabled=true")
	d.await()
	d.wantEffects(map[string]int{"moved": 2, "undone": 2})
}

func TestRestoredBacklogsWaitForTheirDecision(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	d := newTodoDesk(t, nodetest.Options{})
	d.Apply(`{kind: security, name: agent, spec: {type: basic, username: agent, password: password-of-agent}}
---
{kind: channel, name: tools, spec: {method: POST, path: /mcp, body: mcp, security: agent, mcp: {tools: [{service: call}]}}}`)
	held := []string{"arrived", "lost", "purged"}
	for _, name := range held {
		d.queue(name, name, name)
	}
	d.queue("later")
	d.signalbox("topics", "publish", "later", "-d", "{}", "--delay", "1d")
	d.signalbox("topics", "publish", "arrived", "-d", `{"path": "arrived"}`, "--delay", "1ms")
	d.write("passphrase", "a passphrase for the test")
	file, secret := filepath.Join(d.folder, "a.sbx"), filepath.Join(d.folder, "passphrase")
	d.signalbox("backup", "--to", file, "--passphrase-file", secret)
	d.signalbox("set", "channel", "arrived", "enabled=true")
	d.wantEffects(map[string]int{"arrived": 3})
	kittest.Check(t, d.Stop())

	d.Dir = filepath.Join(testkit.DataDir(t), "restored")
	d.signalbox("restore", file, "--paused", "--passphrase-file", secret, "--node", "copy", "--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0")
	d.Node = nodetest.Start(t, nodetest.Options{Dir: d.Dir})
	for _, name := range held {
		d.signalbox("set", "channel", name, "enabled=true")
	}
	kittest.WantText(t, d.signalbox("resume", "--all"), "channel/arrived waits for a decision")
	d.publish("arrived", "new")
	d.post("/call", `{"path": "unaffected"}`)
	d.await("paused resume arrived 3", "paused resume lost 2", "paused resume purged 2", "request_ids review tools 1")
	d.wantEffects(map[string]int{"arrived": 3, "unaffected": 1})
	kittest.WantText(t, d.signalbox("todo"), "the request IDs of tool calls between")

	d.enter(command.ExitConflict, d.printed("resume lost", "restored deliver"), "deliver", "dismiss")
	d.enterTwice(d.printed("resume arrived", "restored discard"))
	d.enterTwice(d.printed("resume lost", "restored deliver"))
	d.enterTwice(d.printed("review tools", "restored dismiss"))
	d.signalbox("topics", "purge", "purged", "--yes")
	d.publish("purged", "next")
	d.await()
	d.wantEffects(map[string]int{"arrived": 3, "unaffected": 1, "new": 1, "lost": 2, "next": 1})
}
