package components_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/topicapi"
)

func TestDeletingAChannelRevealsNoRedactedField(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	p := deployServices(t, n, "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward, attempts: 1, messages: {redact: [iban]}}\n")
	p.failing.Store(true)
	if _, err := n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte(`{"n":1,"iban":"DE02"}`)})); err != nil {
		t.Fatal(err)
	}
	awaitSubscription(t, n, "billing", func(s topicapi.Subscription) bool { return s.DeadLetters == 1 && s.Depth == 0 })
	def, err := n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "billing"})
	if err == nil {
		_, err = n.API.DeleteDefinition(ctx, def, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	var id string
	nodetest.Eventually(t, func() error {
		page, err := n.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		if err != nil || len(page.Items) != 1 {
			return fmt.Errorf("the unresolved messages are %+v, %w; want one", page.Items, err)
		}
		id = page.Items[0].ID
		return nil
	})
	if content, err := n.API.Call(ctx, messageapi.GetMessageContent, wire.ID{ID: id}); err != nil || content.Input != nil && strings.Contains(content.Input.Text, "DE02") {
		t.Errorf("the content is %+v, %v", content.Input, err)
	}
}
