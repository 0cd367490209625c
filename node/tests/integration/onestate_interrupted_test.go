package integration_test

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/topicapi"
)

func TestInterruptedResend(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Integration)
	for _, c := range []struct {
		name, source string
		isDeadLetter bool
	}{
		{"record", "{channel: {async: true}}, on_invalid: reject", true},
		{"message", "{channel: {async: true}}, on_invalid: fail", true},
		{"request", "{channel: {method: POST, path: /orders}}", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			interruptResend(t, c.source, c.isDeadLetter)
		})
	}
}

func interruptResend(t *testing.T, source string, isDeadLetter bool) {
	t.Helper()
	testkit.NoRerun(t)
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Traffic: p.Traffic, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up()
	var requests atomic.Int64
	s.serve("erp", "retries: 0", func(w http.ResponseWriter, _ *http.Request) {
		switch n := requests.Add(1); {
		case n == 1 && isDeadLetter:
			w.WriteHeader(http.StatusUnprocessableEntity)
		case n == 1:
			w.WriteHeader(http.StatusInternalServerError)
		case n == 2:
			process.Kill()
		}
	})
	s.saveYAML(fmt.Sprintf(`{name: orders, source: %s, keys: {order: no}, targets: [{name: erp, connection: erp, http: {method: POST}, %s}]}`, source, orderFields))
	s.Do(http.MethodPost, "/orders", `{"no":"K-1","qty":1}`, "Content-Type", "application/json")
	id := s.unresolvedWith("K-1")
	s.awaitEmptyBacklogs() // an unacknowledged message would be repeated after the crash
	s.equal("the warning before the crash", s.tryResend(id, messageapi.Resend{DryRun: true}).MayRepeat, false)
	if _, err := s.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Key: "interrupted"})); err == nil {
		t.Fatal("the node has survived the resend")
	}

	_, s = up()
	s.name = "orders"
	if isDeadLetter {
		s.targetsHave("K-1", "erp unknown!")
		kittest.WantText(t, s.typed("todo"), "a resend was interrupted", "422")
		kittest.WantText(t, s.typed("messages timeline K-1"), "a resend was interrupted")
	}
	planned := s.tryResend(id, messageapi.Resend{DryRun: true})
	s.equal("the planned resend", []any{planned.Outcome, planned.MayRepeat}, "[waiting true]")
	kittest.WantText(t, planned.Warning, "a resend was interrupted")
	if isDeadLetter {
		s.resend(id, "")
		s.targetsHave("K-1", "erp delivered")
	}
}

func (s *site) awaitEmptyBacklogs() {
	s.t.Helper()
	s.becomes("the waiting messages", "0", func() (any, error) {
		backlogs, err := s.API.List(s.t.Context(), topicapi.ListSubscriptions, wire.None{})
		var depth int64
		for _, backlog := range backlogs {
			depth += backlog.Depth
		}
		return depth, err
	})
}
