package components_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

func TestDeletingAChannelRevealsNoRedactedField(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	p := deployServices(t, n, "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward, attempts: 1, messages: {redact: [iban]}}\n")
	p.failing.Store(true)
	if _, err := n.API.Publish(ctx, "orders", client.Publish{Body: []byte(`{"n":1,"iban":"DE02"}`)}); err != nil {
		t.Fatal(err)
	}
	awaitSubscription(t, n, "billing", func(s client.Subscription) bool { return s.DeadLetters == 1 && s.Depth == 0 })
	def, err := n.API.Definition(ctx, "channel", "billing")
	if err == nil {
		_, err = n.API.DeleteDefinition(ctx, def, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	var id string
	nodetest.Eventually(t, func() error {
		page, err := n.API.Messages(ctx, client.MessageQuery{Unresolved: true})
		if err != nil || len(page.Items) != 1 {
			return fmt.Errorf("the unresolved messages are %+v, %w; want one", page.Items, err)
		}
		id = page.Items[0].ID
		return nil
	})
	if content, err := n.API.MessageContent(ctx, id); err != nil || content.Input != nil && strings.Contains(content.Input.Text, "DE02") {
		t.Errorf("the content is %+v, %v", content.Input, err)
	}
}
