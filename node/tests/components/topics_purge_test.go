package components_test

import (
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/topicapi"
)

func TestPurgedMessageIsResolved(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	const channel = "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward, attempts: 20}\n"
	deployServices(t, n, channel).failing.Store(true)
	publishOrder(t, n, "a")
	awaitState := func(want string) (found messageapi.Message) {
		nodetest.Eventually(t, func() error {
			page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "billing"})
			if err != nil || len(page.Items) != 1 || page.Items[0].State != want {
				return fmt.Errorf("got %+v and %v, want one message that is %s", page.Items, err, want) //nolint:errorlint // err can be nil
			}
			found = page.Items[0]
			return nil
		})
		return found
	}
	awaitState(messageapi.MessageRetrying)
	s, err := subscription(t.Context(), n.API, "billing")
	if err != nil {
		t.Fatal(err)
	}
	if purged, err := n.API.Call(t.Context(), topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: s.ID}); err != nil || purged.Messages != 1 {
		t.Fatalf("purged %+v, %v", purged, err)
	}
	if r := awaitState(messageapi.MessageResolved).Resolution; r.How != base.ResolvedByPurge || r.By == "" {
		t.Errorf("the resolution is %+v", r)
	}
}
