package operations_test

import (
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
)

func TestRenamedChannelRetainsItsFailedFiles(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	n.Deploy("bank", `import { service } from "@signalbox/sdk";
export const pay = service({ name: "bank.pay", handle(ctx) { if (ctx.message?.source === "old") throw new Error("closed"); } });`)
	inbox := filepath.Join(n.Dir, "files", "inbox")
	if err := os.MkdirAll(inbox, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(inbox, "a.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	n.Apply(`- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
- {kind: channel, name: old, spec: {transport: file, connection: inbox, service: bank.pay, attempts: 1, file: {settle: 0s, every: 100ms}}}`)
	await := func(channel string, want int) (page messageapi.Messages) {
		t.Helper()
		testkit.Eventually(t, "the failed files of "+channel+" are listed", func() bool {
			files, err := n.API.Call(ctx, channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: channel, Limit: 10})
			if err == nil {
				page, err = n.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
			}
			return err == nil && files.Failed.Total == want && len(page.Items) == want
		})
		return page
	}
	await("old", 1)
	d, err := n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "old"})
	if err == nil {
		_, err = n.API.RenameDefinition(ctx, d, definitionapi.RenameDefinition{Name: "new"})
	}
	if err != nil {
		t.Fatal(err)
	}
	out, err := n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{await("new", 1).Items[0].ID}}))
	if err != nil || out.Items[0].Outcome != "done" {
		t.Fatalf("the resend returned %+v, %v", out, err)
	}
	await("new", 0)
}
