package components_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
)

func storePackage(fields string) []api.Package {
	code := `import { service, t } from "@signalbox/sdk";
export const store = service({ name: "stock.store", input: t.object({ ` + fields + ` }), handle() {} });`
	return []api.Package{api.NewPackage("stock", map[string][]byte{"main.ts": []byte(code)})}
}

// A deployment that rejects a backlog is warned of, pauses the channel, and can be undone.
func TestIncompatibleDeployment(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	deploy := func(fields string) string {
		t.Helper()
		out, err := n.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: storePackage(fields)}))
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(out.Packages[0].Warnings)
	}
	const (
		stock        = "kind: channel\nname: stock\nspec: {transport: topic, topic: {name: stock}, service: stock.store, pause_after: 2, enabled: %v}\n"
		incompatible = "n: t.int(), shop: t.string()"
		warning      = "channel stock: 4 of 5 waiting messages fail the new input schema of stock.store"
	)
	deploy("n: t.int(), shop: t.optional(t.string())")
	n.Apply(fmt.Sprintf(stock, false))
	for _, in := range []topicapi.Publish{
		{Key: "k", Body: []byte(`{"n":1}`)},
		{Body: []byte(`{"n":2}`)},
		{Key: "k", Body: []byte(`{"n":3}`)},
		{Key: "k", Body: []byte(`{"n":4}`)},
		{Key: "k", Body: []byte(`{"n":5,"shop":"north"}`)},
	} {
		if _, err := n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("stock", in)); err != nil {
			t.Fatal(err)
		}
	}
	if got := deploy("n: t.number(), shop: t.optional(t.string())"); got != "[]" {
		t.Errorf("a compatible deployment has the warnings %s", got)
	}
	if checked, err := n.API.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: storePackage(incompatible)})); err != nil || !strings.Contains(fmt.Sprint(checked[0].Warnings), warning) {
		t.Errorf("the check returned %+v, %v; want the warning %q", checked, err, warning)
	}
	if got := deploy(incompatible); !strings.Contains(got, warning) || !strings.Contains(got, "shop") {
		t.Errorf("the warnings are %s, want %q and the field", got, warning)
	}

	n.Apply(fmt.Sprintf(stock, true))
	nodetest.Eventually(t, func() error {
		status, err := n.API.Call(ctx, statusapi.GetStatus, wire.None{})
		if text := fmt.Sprintf("%+v", status.Health); !strings.Contains(text, "pause_after=2") {
			return fmt.Errorf("the health is %s, %w; want the pause", text, err)
		}
		return nil
	})
	awaitSubscription(t, n, "stock", func(s topicapi.Subscription) bool { return s.DeadLetters == 2 && s.Depth == 3 })

	if _, err := n.API.Call(ctx, serviceapi.RollbackServiceOp, wire.WithNameAndBody("stock.store", serviceapi.RollbackService{})); err != nil {
		t.Fatal(err)
	}
	for _, dryRun := range []bool{true, false} {
		out, err := n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Unresolved: true}, DryRun: dryRun}))
		if err != nil || len(out.Items) != 2 || !strings.Contains(out.Items[0].Warning, "later messages with its key") || out.Items[1].Warning != "" {
			t.Fatalf("the resend returned %+v, %v; want a warning only for the message with a key", out, err)
		}
	}
	awaitSubscription(t, n, "stock", func(s topicapi.Subscription) bool { return s.DeadLetters == 0 && s.Depth == 0 })
}
