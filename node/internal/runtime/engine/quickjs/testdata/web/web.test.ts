import { expect, test } from "@signalbox/sdk/test";

function nameOfError(f: () => unknown): string {
  try {
    f();
    return "no error";
  } catch (error) {
    return (error as Error).name;
  }
}

test("URL parses and normalizes", () => {
  const u = new URL("HTTPS://ann:p@ss@Bücher.example:443/a/../b c?q=ä#top");
  expect([u.href, u.origin, u.username, u.password, u.port, u.pathname, u.search, u.hash]).toEqual([
    "https://ann:p%40ss@xn--bcher-kva.example/b%20c?q=%C3%A4#top", "https://xn--bcher-kva.example", "ann", "p%40ss", "", "/b%20c", "?q=%C3%A4", "#top",
  ]);
  expect(new URL("../x?y", new URL("http://[::1]:80/a/b/c")).href).toBe("http://[::1]/a/x?y");
  expect([new URL("mailto:a@b.example").origin, new URL("blob:https://a.example/1").origin]).toEqual(["null", "https://a.example"]);
  expect([JSON.stringify(u), Object.prototype.toString.call(u), URL.name]).toEqual([`"${u.href}"`, "[object URL]", "URL"]);
});

test("URL rejects invalid input", () => {
  for (const bad of ["", "/path", "http://", "http://a b/", "http://a:99999", "http://a" + "/".repeat(9000), "data:\t" + "/".repeat(9000), "http://a/?" + "x".repeat(1 << 20)]) {
    expect([nameOfError(() => new URL(bad)), URL.canParse(bad), URL.parse(bad)]).toEqual(["TypeError", false, null]);
  }
  expect(["http://a/?", "data:image/png;base64,"].map((start) => URL.canParse(start + "a/".repeat(9000)))).toEqual([true, true]);
  expect(URL.canParse("http://a.example", "")).toBe(false);
});

test("URL and searchParams update each other", () => {
  const u = new URL("http://a.example/??a=1");
  const params = u.searchParams;
  expect(params.get("?a")).toBe("1");
  u.search = "a=1";
  params.append("b", "x y&z");
  u.port = "8080";
  u.port = "invalid";
  u.protocol = "https";
  expect(u.href).toBe("https://a.example:8080/?a=1&b=x+y%26z");
  params.delete("a");
  params.delete("b");
  expect(String(u)).toBe("https://a.example:8080/");
  params.append("lost", "1");
  u.href = "http://b.example/?c=3";
  expect([[...params], u.search]).toEqual([[["c", "3"]], "?c=3"]);
});

test("URLSearchParams", () => {
  const p = new URLSearchParams("?b=1&a=%E2%82%AC+%2B&&b=2&flag&bad=%zz%C3%A4%FF=");
  expect([...p]).toEqual([["b", "1"], ["a", "€ +"], ["b", "2"], ["flag", ""], ["bad", "%zzä\ufffd="]]);
  expect([p.size, p.getAll("b"), p.get("none"), p.has("b", "2"), p.has("b", "3")]).toEqual([5, ["1", "2"], null, true, false]);
  p.set("b", "!'()~*\ud800");
  p.delete("bad");
  p.sort();
  expect(p.toString()).toBe("a=%E2%82%AC+%2B&b=%21%27%28%29%7E*%EF%BF%BD&flag=");
  expect([{ a: "1" }, [["a", "1"]], new Map([["a", "1"]])].map((init) => String(new URLSearchParams(init)))).toEqual(["a=1", "a=1", "a=1"]);
  expect(nameOfError(() => new URLSearchParams([["a"]]))).toBe("TypeError");
});

test("TextEncoder", () => {
  expect([...new TextEncoder().encode("\0ä😀\ud800")]).toEqual([0, 0xc3, 0xa4, 0xf0, 0x9f, 0x98, 0x80, 0xef, 0xbf, 0xbd]);
  const into = (size: number): object => new TextEncoder().encodeInto("a😀b", new Uint8Array(size));
  expect([0, 1, 4, 5, 9].map(into)).toEqual([[0, 0], [1, 1], [1, 1], [3, 5], [4, 6]].map(([read, written]) => ({ read, written })));
});

test("TextDecoder", () => {
  const decode = (bytes: number[], label?: string, options?: object): string => new TextDecoder(label, options).decode(new Uint8Array(bytes));
  expect(decode([0xef, 0xbb, 0xbf, 0, 0x61, 0xff, 0xe2, 0x82])).toBe("\0a\ufffd\ufffd");
  expect(decode([0xef, 0xbb, 0xbf], "utf8", { ignoreBOM: true })).toBe("\ufeff");
  expect([decode([0x80, 0x81, 0xe4], " Latin1 "), decode([0xff, 0xfe, 0xac, 0x20], "utf-16")]).toEqual(["€\x81ä", "€"]);
  expect(decode([0xef, 0xbf, 0xbd], "utf-8", { fatal: true })).toBe("\ufffd");
  expect([() => decode([0xff], "utf-8", { fatal: true }), () => decode([], "klingon")].map(nameOfError)).toEqual(["TypeError", "RangeError"]);
  expect(new TextDecoder().decode(new DataView(new Uint8Array([97, 98, 99]).buffer, 1, 1))).toBe("b");
});

test("TextDecoder streams one byte at a time", () => {
  const cases = { "utf-8": [...new TextEncoder().encode("\ufeffä😀\ufeff")], "utf-16le": [0xff, 0xfe, 0xe4, 0, 0x3d, 0xd8, 0, 0xde, 0xff, 0xfe] };
  for (const [label, bytes] of Object.entries(cases)) {
    const decoder = new TextDecoder(label, { fatal: true });
    expect(bytes.map((b) => decoder.decode(new Uint8Array([b]), { stream: true })).join("") + decoder.decode()).toBe("ä😀\ufeff");
  }
});

test("atob and btoa", () => {
  expect([btoa("\0\xffa"), btoa(""), atob(" AP\n9h "), atob("YQ"), atob("YQ==")]).toEqual(["AP9h", "", "\0\xffa", "a", "a"]);
  for (const f of [() => btoa("€"), () => atob("Y"), () => atob("YQ="), () => atob("Y-_Q")]) expect(nameOfError(f)).toBe("InvalidCharacterError");
});

test("structuredClone", () => {
  const bytes = new Uint8Array([1, 2, 3]);
  const value = {
    self: {}, date: new Date(5), pattern: /a/gi, big: 1n, map: new Map([[bytes, new Set([bytes])]]), bytes, view: bytes.subarray(1),
    error: new RangeError("r", { cause: [1] }), point: new (class { x = 1; })(), own: JSON.parse('{"__proto__":1,"toString":2}') as object,
  };
  value.self = value;
  const copy = structuredClone(value);
  bytes[1] = 9;
  expect([copy !== value, copy.self === copy, copy.map.get(copy.bytes)?.has(copy.bytes), copy.view.buffer === copy.bytes.buffer]).toEqual([true, true, true, true]);
  expect([copy.date.getTime(), String(copy.pattern), String(copy.big), [...copy.view], JSON.stringify(copy.own)]).toEqual([5, "/a/gi", "1", [2, 3], '{"__proto__":1,"toString":2}']);
  expect([copy.error instanceof RangeError, copy.error.message, copy.error.cause, copy.point.constructor === Object]).toEqual([true, "r", [1], true]);
  for (const bad of [() => 1, Symbol("s"), new WeakMap(), Promise.resolve(), new URL("http://a")]) expect(nameOfError(() => structuredClone({ bad }))).toBe("DataCloneError");
  expect([structuredClone(bytes.buffer, { transfer: [bytes.buffer] }).byteLength, bytes.length]).toEqual([3, 0]);
});
