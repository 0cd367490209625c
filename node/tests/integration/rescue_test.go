package integration_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/topicapi"
)

// Two nodes deliver a backlog while the third is off, and are then lost. The rescued third repeats nothing unasked.
func TestARescueRepeatsNothingUnasked(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	const message = `{"sku":"A","qty":1}`
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	token := s.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	second, survivor := nodetest.Join(t, "second", token), nodetest.Join(t, "third", token)
	kittest.AwaitMembers(t, s.Node, second, survivor)
	post := func(n *nodetest.Node, path string) int {
		return n.Do(http.MethodPost, path, message, "Content-Type", "application/json").Status
	}
	decide := func(decision string) {
		in := wire.WithBody(pauseapi.RestoreDecision{Decision: decision, Channels: []string{"queued"}})
		kittest.Must(survivor.API.Call(t.Context(), pauseapi.DecideRestored, in))(t)
	}
	changed := []string{"steps:", "steps:\n  - changed: {key: [sku]}"}
	s.deployStock("keyed", nil, append(append(stockFrom("channel: {path: /keyed, method: POST}"), changed...),
		"{method: POST, path: /stock}", "{method: PUT, path: '/stock/{sku}'}", "    fields:\n", "    fields:\n      - {to: params.sku, value: {from: sku}}\n")...)
	partner := s.deployStock("queued", nil, append(stockFrom("channel: {path: /queued, method: POST, async: true, max_wait: 1h}"), changed...)...)
	partner.outage.Store(1 << 30)
	s.post(message)
	testkit.Eventually(t, "three voters in sync", func() bool {
		group, err := survivor.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		return err == nil && group.Spare == 1
	})
	s.becomes("the survivor's backlog", "1", func() (any, error) {
		backlogs, err := survivor.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
		if len(backlogs) != 1 {
			return backlogs, err
		}
		return backlogs[0].Depth, err
	})
	s.becomes("the survivor has the integrations", "200", func() (any, error) { return post(survivor, "/keyed"), nil })
	s.must(survivor.Stop())
	partner.outage.Store(0)
	s.becomes("the delivery", "A=1", func() (any, error) { return partner, nil })
	s.must(errors.Join(s.Stop(), second.Stop()))

	survivor = nodetest.Start(t, nodetest.Options{Dir: survivor.Dir})
	s.Node = survivor
	testkit.Succeeds(t, func() error {
		_, err := survivor.API.Call(t.Context(), placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Node: survivor.Name}))
		return err
	})
	s.awaitChannel(channelapi.ChannelPaused)
	s.becomes("a target with a key", "200", func() (any, error) { return post(survivor, "/keyed"), nil })
	decide(pauseapi.Discard)
	s.post(message)
	s.awaitChannel(channelapi.ChannelPaused)
	s.equal("before the second decision", partner, "A=1")
	decide(pauseapi.Deliver)
	s.becomes("after it", "A=1 A=1", func() (any, error) { return partner, nil })
}

// An administrator puts back a copy of the database that still has a delivered message.
func TestAnOlderODBRepeatsNothingUnasked(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "odb.sqlite")
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "sqlite:" + file}})
	restart := func(meanwhile func()) {
		s.must(s.Stop())
		meanwhile()
		s.Node = nodetest.Start(t, nodetest.Options{Dir: s.Dir})
	}
	partner := s.deployStock("queued", nil, stockFrom("channel: {path: /queued, method: POST, async: true, max_wait: 1h}")...)
	partner.outage.Store(1 << 30)
	s.post(`{"sku":"A","qty":1}`)
	var older []byte
	restart(func() {
		older = kittest.Must(os.ReadFile(file))(t)
		partner.outage.Store(0)
	})
	s.becomes("the delivery", "A=1", func() (any, error) { return partner, nil })
	s.Apply("kind: outgoing\nname: later\nspec: {url: 'http://127.0.0.1:1'}")
	restart(func() { s.must(os.WriteFile(file, older, 0o600)) })

	kittest.Must(s.API.Call(t.Context(), placementapi.AcceptODB, wire.None{}))(t)
	s.awaitChannel(channelapi.ChannelPaused)
	s.equal("before the decision", partner, "A=1")
	in := wire.WithBody(pauseapi.RestoreDecision{Decision: pauseapi.Deliver, Channels: []string{"queued"}})
	kittest.Must(s.API.Call(t.Context(), pauseapi.DecideRestored, in))(t)
	s.becomes("after it", "A=1 A=1", func() (any, error) { return partner, nil })
}
