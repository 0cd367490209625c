import { blobs, pgp, ServiceError } from "@signalbox/sdk";
import { describe, expect, test } from "@signalbox/sdk/test";

function codeOf(run: () => unknown): string {
  try {
    run();
  } catch (e) {
    return e instanceof ServiceError ? e.code : String(e);
  }
  return "no error";
}

describe("pgp", () => {
  test("decrypts and verifies by name", () => {
    const message = pgp.encrypt(blobs.from("a;b", { name: "a.csv" }), { to: ["us", "audit"], sign: "bank" });
    const { blob, signer } = pgp.decrypt(message, { keys: "us", verify: "bank" });
    expect([message.name, blob.name, blobs.text(blob), signer?.key]).toEqual(["a.csv.pgp", "a.csv", "a;b", "bank"]);
    expect(pgp.decrypt(message, { keys: "us" }).signer).toEqual(null);
    expect(codeOf(() => pgp.decrypt(message, { keys: "other" }))).toEqual("pgp_recipient");
    expect(codeOf(() => pgp.decrypt(message, { keys: "us", verify: "other" }))).toEqual("pgp_signature");
    expect(codeOf(() => pgp.decrypt(message, { keys: "us", maxSize: 2 }))).toEqual("too_large");
  });

  test("never skips a check because an option is empty or misspelled", () => {
    const message = pgp.encrypt(blobs.from("a"), { to: "us" });
    for (const options of [{ verify: [] }, { verify: undefined }, { verify: null }, { verfy: "bank" }]) {
      expect(codeOf(() => pgp.decrypt(message, { keys: "us", ...(options as object) }))).toEqual("invalid_arguments");
    }
  });

  test("signs", () => {
    const content = blobs.from("a", { name: "a.txt" });
    const signature = pgp.sign(content, { key: "us" });
    expect([signature.name, pgp.verify(content, { keys: "us", signature }).signer.key]).toEqual(["a.txt.sig", "us"]);
    expect(codeOf(() => pgp.verify(blobs.from("b"), { keys: "us", signature }))).toEqual("pgp_signature");
    expect(blobs.text(pgp.verify(pgp.sign(content, { key: "us", mode: "inline" }), { keys: "us" }).blob)).toEqual("a");
  });
});
