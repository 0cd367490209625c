package mqtt_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// failingCursor fails with an error of a kind until that is cleared.
type failingCursor struct {
	connector.Cursor
	kind atomic.Pointer[odb.ErrorKind]
}

func (c *failingCursor) Load(ctx context.Context) (map[string][]byte, error) {
	if kind := c.kind.Load(); kind != nil {
		return nil, odb.Errorf(*kind, "read cursor", "", "failed")
	}
	return c.Cursor.Load(ctx)
}

func TestSubscribesWithoutTheODB(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, testservers.Mosquitto(t, nil).Port, version, nil)
		f.open(spec{"topics": []string{"plant/#", "office/#"}}).close()
		f.publish("plant/a", "queued", nil)

		c := &failingCursor{Cursor: &f.cursor}
		c.kind.Store(new(odb.Conflict))
		_, err := f.tryOpenWith(c, plant)
		wantError(t, err, "read the channel's subscriptions")

		c.kind.Store(new(odb.Unavailable))
		s, err := f.tryOpenWith(c, spec{"topics": []string{"plant/#", "yard/#"}})
		if err != nil {
			t.Fatal(err)
		}
		f.publish("yard/a", "added", nil)
		s.consume("queued", "added")

		c.kind.Store(nil)
		testkit.Eventually(t, "the record is stored", func() bool {
			entries, _ := f.cursor.Load(t.Context())
			return strings.Contains(string(entries["mqtt_session"]), "yard/#")
		})
		f.publish("office/a", "removed", nil)
		f.publish("plant/a", "wanted", nil)
		s.consume("wanted")
	})
}

func TestLostSessionIsReportedAfterAnOutageOfTheODB(t *testing.T) {
	t.Parallel()
	broker := testservers.Mosquitto(t, nil)
	f := newFixture(t, broker.Port, 5, spec{"timeout": "8s"})
	settings := spec{"topics": "plant/#", "client_id": "sensors"}
	f.open(settings).close()
	if err := discardSession(broker, "sensors"); err != nil {
		t.Fatal(err)
	}
	c := &failingCursor{Cursor: &f.cursor}
	c.kind.Store(new(odb.Unavailable))
	if _, err := f.tryOpenWith(c, settings); err != nil {
		t.Fatal(err)
	}
	c.kind.Store(nil)
	testkit.Eventually(t, "the gap is reported", func() bool { return len(f.state.Gaps()) > 0 })
}

// A named node continues without a quorum after its broker restarts, and after it restarts itself.
func TestNamedNodeWithoutQuorum(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	broker := testservers.Mosquitto(t, nil)
	site := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated", "name": "site"}})
	token := site.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	others := []*nodetest.Node{nodetest.Join(t, "second", token), nodetest.Join(t, "third", token)}
	nodetest.Eventually(t, func() error {
		g, err := site.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		if err == nil && g.Spare != 1 {
			err = fmt.Errorf("the group is %+v", g)
		}
		return err
	})
	site.Deploy("readings", `import { service } from "@signalbox/sdk";
export const store = service({ name: "readings.store", handle() {} });`)
	site.Apply(fmt.Sprintf(`kind: outgoing
name: broker
spec: %s
---
kind: channel
name: readings
spec: {transport: mqtt, connection: broker, mqtt: {topics: ["plant/#"]}, body: text, service: readings.store, nodes: site}
`, encode(t, connection(broker.Port, 5, nil))))
	receives := func(n *nodetest.Node) {
		t.Helper()
		before := channelOf(t, n)
		nodetest.Eventually(t, func() error {
			err := publishAll(t.Context(), broker, "plant/", []sourcetest.Message{{Key: "a", Body: []byte("1")}})
			if now := channelOf(t, n); err == nil && !now.LastMessage.After(before.LastMessage) {
				err = fmt.Errorf("the channel is %+v", now)
			}
			return err
		})
	}
	receives(site)
	for _, n := range others {
		_ = n.Stop()
	}
	broker.Kill()
	broker.Start()
	receives(site)
	_ = site.Stop()
	receives(nodetest.Start(t, nodetest.Options{Dir: site.Dir}))
}

func channelOf(t *testing.T, n *nodetest.Node) channelapi.ChannelStatus {
	t.Helper()
	all, err := n.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
	if err != nil || len(all.Channels) != 1 {
		t.Fatalf("the consumers are %+v, %v", all, err)
	}
	return all.Channels[0].ChannelStatus
}
