package quickjs_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

const blobTests = `import { blobs, hash, service, t } from "@signalbox/sdk";
import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";

test("reads ranges", () => {
  const b = blobs.from("aüb\n", { name: "u.txt", type: "text/plain" });
  expect([b.size, b.name, b.type, blobs.is(b), blobs.is({})]).toEqual([5, "u.txt", "text/plain", true, false]);
  expect([0, 2, 4, 6].map((offset) => blobs.text(b, { offset, length: 2 }))).toEqual(["a", "üb", "\n", ""]);
  expect([blobs.base64(b, { length: 2 }), blobs.base64(b, { offset: 9 })]).toEqual(["YcM=", ""]);
  expect(blobs.text(blobs.slice(b, { offset: 1, length: 3 }))).toBe("üb");
  expect(() => blobs.text(b, { offset: -1 })).toThrow("negative");
  expect(() => blobs.text(blobs.from({ base64: "/w==" }))).toThrow("charset.invalid");
  expect(blobs.text(blobs.from({ base64: "/A==" }, { type: "text/csv; charset=windows-1252" }))).toBe("ü");
});

test("writes in parts with one byte order mark", () => {
  const w = blobs.writer({ charset: "utf-16" });
  w.write("a");
  w.write({ base64: "AGI=" });
  w.write(blobs.from("c", { charset: "utf-16be" }));
  w.write("d");
  expect(blobs.base64(w.finish())).toBe("/v8AYQBiAGMAZA==");
  expect(() => w.write("late")).toThrow("already finished");
});

test("discards a blob after a failed write", () => {
  const w = blobs.writer({ charset: "latin1" });
  expect(() => w.write("Ł".repeat(40000))).toThrow("charset.letter");
  expect(() => w.finish()).toThrow("blob_not_found");
});

test("hashes like the library", () => {
  for (const algorithm of ["sha256", "sha384", "sha512", "sha1", "md5", "crc32"] as const) {
    for (const as of ["hex", "base64", "base64url"] as const) expect(blobs.hash(algorithm, blobs.from("żx"), as)).toBe(hash(algorithm, "żx", as));
  }
});

test("compresses and limits", () => {
  const w = blobs.writer({ name: "a.json" });
  for (let i = 0; i < 9; i++) w.write("x".repeat(1 << 20));
  const packed = blobs.gzip(w.finish());
  const plain = blobs.gunzip(packed);
  expect([packed.name, packed.size < 20000, plain.name, plain.type, plain.size]).toEqual(["a.json.gz", true, "a.json", "application/json", 9 << 20]);
  expect(() => blobs.text(plain)).toThrow("in parts");
  expect(() => blobs.gunzip(packed, { maxSize: 1000 })).toThrow("too_large");
  for (const bad of [plain, blobs.from(""), blobs.slice(packed, { length: 100 })]) expect(() => blobs.gunzip(bad)).toThrow("invalid_gzip");
  blobs.release(plain);
  expect(() => blobs.base64(plain, { length: 1 })).toThrow("blob_not_found");
});

test("works with fakes", () => {
  const relay = service({ name: "relay", input: t.blob(), handle(ctx, file) {
    return ctx.respond({ blob: ctx.conn.http("api").post("/", { multipart: { file }, as: "blob" }).blob });
  } });
  const ctx = fakeCtx({ conn: { http: { api: (r) => ({ text: blobs.text(r.multipart.file).toUpperCase() }) } } });
  call(relay, blobs.from("abc"), ctx);
  expect(blobs.text(ctx.reply.blob)).toBe("ABC");
  expect(() => ctx.kv.set("k", { file: blobs.from("") })).toThrow("only during its call");
  expect(() => call(service({ name: "s", handle: (c) => c.respond({ base64: undefined }) }), null)).toThrow("undefined body");
});
`

func TestBlobsInTheTestKit(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	report, err := newEngine(t, quickjs.Config{}).Test(t.Context(), source("a.ts", hello, "a.test.ts", blobTests), quickjs.TestOptions{Timeout: testkit.Patience})
	if err != nil || report.Passed != 6 {
		t.Errorf("%d tests passed, %v", report.Passed, err)
	}
	for _, r := range report.Tests {
		if !r.OK {
			t.Errorf("%s: %+v", r.Name, r.Error)
		}
	}
}
