package components_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const billingChannel = "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward, enabled: %v}\n"

// storedKeys opens the ODB of a cluster's first node, and returns the key ID of each message of billing.
func storedKeys(t *testing.T, n *nodetest.Node) (db *sqldb.DB, queue string, keys []string) {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(n.Dir, "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	s, err := subscription(t.Context(), n.API, "billing")
	if err != nil {
		t.Fatal(err)
	}
	messages, err := db.ReadQueue(t.Context(), odb.QueueQuery{Queue: s.ID})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range messages {
		keys = append(keys, security.EncryptedBy(m.Body))
	}
	return db, s.ID, keys
}

func publishOrder(t *testing.T, n *nodetest.Node, id string) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		_, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte(`{"n":1}`), ID: id}))
		return err
	})
}

func TestNodeThatMissedARotationUsesTheNewKey(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{})
	deployServices(t, first, fmt.Sprintf(billingChannel, false))
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	r, err := first.API.Call(t.Context(), keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{}))
	for err == nil && !r.Finished {
		r, err = first.API.Call(t.Context(), keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{Key: r.Key}))
	}
	if err == nil {
		_, err = first.API.Call(t.Context(), keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
	}
	if err != nil {
		t.Fatal(err)
	}
	second = nodetest.Start(t, nodetest.Options{Dir: second.Dir})
	second.API = nodetest.NewClient(t, second.Control, second.CA, first.Token)
	publishOrder(t, second, "1")
	if _, _, keys := storedKeys(t, first); len(keys) != 1 || keys[0] != r.Key {
		t.Errorf("the messages have the keys %v, want %s", keys, r.Key)
	}
}

func TestKeyReplacementReencryptsMessages(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	p := deployServices(t, n, fmt.Sprintf(billingChannel, false))
	publishOrder(t, n, "1")
	_, _, before := storedKeys(t, n)
	state, err := n.API.Call(t.Context(), keyapi.ReplaceKeysOp, wire.WithBody(keyapi.ReplaceKeys{}))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		n.API = nodetest.NewClient(t, n.Control, n.CA, n.Token)
		if state, err = n.API.Call(t.Context(), keyapi.GetKeyReplacement, wire.None{}); err == nil && !state.Over() {
			return fmt.Errorf("the replacement is at %+v", state)
		}
		return err
	})
	if _, _, keys := storedKeys(t, n); len(keys) != 1 || keys[0] != state.Key || keys[0] == before[0] {
		t.Errorf("the messages had the keys %v and have %v, want %s", before, keys, state.Key)
	}
	n.Apply(fmt.Sprintf(billingChannel, true))
	p.await(t, "billing", 1)
}

func TestUnreadableMessageIsReportedAndPurged(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	p := deployServices(t, n, fmt.Sprintf(billingChannel, true))
	db, queue, _ := storedKeys(t, n)
	if _, err := db.Enqueue(t.Context(), []odb.Publication{{Topic: "orders", Queues: []odb.QueueLimit{{Queue: queue}}, Body: []byte("corrupt")}}); err != nil {
		t.Fatal(err)
	}
	publishOrder(t, n, "1")
	nodetest.Eventually(t, func() error {
		if problems, err := n.API.List(t.Context(), statusapi.ListProblems, wire.None{}); !strings.Contains(fmt.Sprint(problems), "signalbox topics purge "+queue+" --unreadable") {
			return fmt.Errorf("the problems are %+v, %w", problems, err)
		}
		return nil
	})
	if out, err := n.API.Call(t.Context(), topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: queue, Unreadable: true}); err != nil || out.Messages != 1 {
		t.Fatalf("purged %+v, %v; want one message", out, err)
	}
	p.await(t, "billing", 1)
}
