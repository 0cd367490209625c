package components_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

func storePackage(fields string) []client.Package {
	code := `import { service, t } from "@signalbox/sdk";
export const store = service({ name: "stock.store", input: t.object({ ` + fields + ` }), handle() {} });`
	return []client.Package{client.NewPackage("stock", map[string][]byte{"main.ts": []byte(code)})}
}

// A deployment that rejects a backlog is warned of, pauses the channel, and can be undone.
func TestIncompatibleDeployment(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	deploy := func(fields string) string {
		t.Helper()
		out, err := n.API.Deploy(ctx, client.DeployRequest{Packages: storePackage(fields)})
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
	for _, in := range []client.Publish{
		{Key: "k", Body: []byte(`{"n":1}`)},
		{Body: []byte(`{"n":2}`)},
		{Key: "k", Body: []byte(`{"n":3}`)},
		{Key: "k", Body: []byte(`{"n":4}`)},
		{Key: "k", Body: []byte(`{"n":5,"shop":"north"}`)},
	} {
		if _, err := n.API.Publish(ctx, "stock", in); err != nil {
			t.Fatal(err)
		}
	}
	if got := deploy("n: t.number(), shop: t.optional(t.string())"); got != "[]" {
		t.Errorf("a compatible deployment has the warnings %s", got)
	}
	if checked, err := n.API.Check(ctx, client.CheckRequest{Packages: storePackage(incompatible)}); err != nil || !strings.Contains(fmt.Sprint(checked[0].Warnings), warning) {
		t.Errorf("the check returned %+v, %v; want the warning %q", checked, err, warning)
	}
	if got := deploy(incompatible); !strings.Contains(got, warning) || !strings.Contains(got, "shop") {
		t.Errorf("the warnings are %s, want %q and the field", got, warning)
	}

	n.Apply(fmt.Sprintf(stock, true))
	nodetest.Eventually(t, func() error {
		status, err := n.API.Status(ctx)
		if text := fmt.Sprintf("%+v", status.Health); !strings.Contains(text, "pause_after=2") {
			return fmt.Errorf("the health is %s, %w; want the pause", text, err)
		}
		return nil
	})
	awaitSubscription(t, n, "stock", func(s client.Subscription) bool { return s.DeadLetters == 2 && s.Depth == 3 })

	if _, err := n.API.RollbackService(ctx, "stock.store", client.RollbackService{}); err != nil {
		t.Fatal(err)
	}
	for _, dryRun := range []bool{true, false} {
		out, err := n.API.Resend(ctx, client.Resend{Query: &client.MessageQuery{Unresolved: true}, DryRun: dryRun})
		if err != nil || len(out.Items) != 2 || !strings.Contains(out.Items[0].Warning, "later messages with its key") || out.Items[1].Warning != "" {
			t.Fatalf("the resend returned %+v, %v; want a warning only for the message with a key", out, err)
		}
	}
	awaitSubscription(t, n, "stock", func(s client.Subscription) bool { return s.DeadLetters == 0 && s.Depth == 0 })
}
