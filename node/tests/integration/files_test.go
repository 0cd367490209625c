package integration_test

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
)

// crashingWriter fails its first attempt, or all, between writing a file and recording that.
const crashingWriter = `import { service } from "@signalbox/sdk";
import { message, run, toFile } from "@signalbox/sdk/integration";
const file: any = toFile({ connection: "out", format: "json", ifExists: "rename", pgp: { encrypt: ["bank"] } });
const start = (info: any) => (result: any, key: string) => {
  file.start(info)(result, key);
  if (info.ctx.message.attempt === 1 || result.content.always) throw new Error("crash");
};
export const main = service({ name: "crash", handle: (ctx, input) => run(ctx, input, {
  name: "crash", source: message({ format: "json" }),
  targets: [{ name: "file", map: (content) => [{ name: "own.json.pgp", content }], writer: { ...file, start } }],
}) });`

func TestMoveWithPGP(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	gpg, samba := pgptest.New(t), testservers.Samba(t)
	gpg.Generate("bank")
	s.useSFTP()
	s.connect("share", "type: smb, host: 127.0.0.1, port: %d, username: %s, password: %q, smb: {share: %s}", samba.Port, samba.User, samba.Password, testservers.EncryptedShare)
	s.Apply(fmt.Sprintf("{kind: security, name: bank, spec: {type: pgp, pgp: {public_key: %q}}}", gpg.Public("bank")))
	s.deploy("move")
	document := make([]byte, 50e6)
	if testkit.Race() {
		document = document[:1e6]
	}
	_, _ = rand.NewChaCha8([32]byte{}).Read(document)
	s.drop("a.pdf", string(document))
	s.done(1, 0, 0)
	s.drop("März 10:30.csv", "a;b")
	s.done(1, 0, 0)
	s.equal("second file", gpg.Run(s.read(samba.Root, "März 10_30.csv.pgp"), "-d"), "a;b")
	s.drop("a.pdf", "tomorrow's")
	s.failed("a.pdf.pgp already exists")
	s.equal("digest", sha256.Sum256([]byte(gpg.Run(s.read(samba.Root, "a.pdf.pgp"), "-d"))), sha256.Sum256(document))

	s.sub("a retry recognizes its file", func(s *site) {
		s.name = "crash"
		s.Deploy("crash", crashingWriter)
		s.Apply("{kind: channel, name: crash, spec: {path: /crash, method: POST, async: true, attempts: 2, backoff: 10ms, service: crash}}")
		for i := 1; i <= 2; i++ {
			s.post(fmt.Sprintf(`{"day":%d}`, i))
			s.await("done")
			s.equal("files", len(s.files("own*.json.pgp")), i)
		}
		s.post(`{"always":true}`)
		s.deadLetter()
		s.equal("files", len(s.files("own*.json.pgp")), 3)
	})
}

func TestHandleIsNotWrittenAsText(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.Deploy("handle", `import { blobs, service } from "@signalbox/sdk";
		export const main = service({ name: "handle", handle(ctx) {
			const blob = blobs.from("bytes");
			ctx.conn.file("out").write({ path: "handle-inside", text: JSON.stringify({ subject: "scan", blob }) });
			ctx.conn.file("out").write({ path: "handle-alone", text: JSON.stringify(blob) });
		} });`)
	if _, err := s.API.Invoke(s.t.Context(), "handle", nil, ""); !strings.Contains(fmt.Sprint(err), "pass it as blob") {
		s.t.Errorf("writing a handle: got %v; want an error", err)
	}
	s.equal("files", s.files("handle-*"), "[handle-inside]")
}
