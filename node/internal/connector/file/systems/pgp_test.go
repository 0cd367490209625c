//go:build unix

package systems_test

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

const signedRowsCode = `import { service } from "@signalbox/sdk";
export const load = service({ name: "load", handle(ctx, rows: { sku: string }[]) { ctx.conn.file("out").write({ path: rows[0]!.sku, text: "" }); } });`

// A file that failed its signature check is retained although the server has removed it, and is
// verified when it is resent.
func TestSignedFileFromDownloadOnceServer(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	eachPartner(t, quirks{once: true}, func(t *testing.T, s *site, p *partner) {
		g, n := pgptest.New(t), nodetest.Start(t, nodetest.Options{})
		g.Generate("us")
		g.Generate("bank")
		connection, err := json.Marshal(s.spec(s.folder, s.port))
		s.check(err)
		trust := func(name string) {
			n.Apply(fmt.Sprintf("{kind: security, name: bank, spec: {type: pgp, pgp: {public_key: %q}}}", g.Public(name)))
		}
		s.put("orders.csv.pgp", g.Run("sku\nA\nB\n", "-se", "-r", "=us", "-u", "bank"))
		trust("us")
		n.Deploy("load", signedRowsCode)
		n.Apply(fmt.Sprintf(`- {kind: security, name: us, spec: {type: pgp, pgp: {private_key: %q}}}
- {kind: outgoing, name: bank, spec: %s}
- {kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}
- {kind: channel, name: orders, spec: {transport: file, connection: bank, service: load, pgp: {decrypt: [us], verify: [bank]},
   file: {after: keep, batch: 1, settle: 0s, every: 50ms}}}`, g.Private("us"), connection))
		var failed messageapi.Message
		testkit.Eventually(t, "the file has failed", func() bool {
			page, _ := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
			for _, failed = range page.Items {
				return true
			}
			return false
		})
		if _, err := os.Stat(p.path(s.folder + "/orders.csv.pgp")); err == nil {
			t.Fatal("the server still has the file")
		}
		resend := func(outcome string, calls int) {
			t.Helper()
			testkit.Succeeds(t, func() error { // the same key returns the outcome of a resend that was still processing
				out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}, Key: outcome}))
				s.check(err)
				written := testkit.Glob(t, n.Dir, "files/out/[AB]")
				if got := out.Items[0]; got.Outcome != outcome || len(written) != calls {
					return fmt.Errorf("the resend returned %+v and wrote %v; want %s and %d files", got, written, outcome, calls)
				}
				return nil
			})
		}
		resend("refused", 0)
		trust("bank")
		resend("done", 2)
	}, "sftp")
}
