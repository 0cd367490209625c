import { blobs, eml, ServiceError, xlsx, zip } from "@signalbox/sdk";
import { describe, expect, test } from "@signalbox/sdk/test";

function failure(run: () => unknown): string {
  try {
    run();
  } catch (e) {
    return e instanceof ServiceError ? `${e.code}: ${e.message}` : String(e);
  }
  return "no error";
}

describe("xlsx", () => {
  test("values keep their types", () => {
    const row = { sku: "007", price: 19.9, id: 12345678901234567890n, ok: true, note: "=1+2", tags: ["a"] };
    const book = xlsx.format([row, { late: 1 }], { name: "a.xlsx" });
    expect(book.name).toBe("a.xlsx");
    expect(xlsx.rows(book, { typed: true })).toEqual([
      { ...row, id: "12345678901234567890", tags: '["a"]', late: null },
      { sku: null, price: null, id: null, ok: null, note: null, tags: null, late: 1 },
    ]);
    expect(xlsx.rows({ base64: blobs.base64(book) })[0]?.price).toBe("19.9");
  });

  test("columns select, rename and convert", () => {
    const columns = [{ name: "day", title: "Day", type: "date" }, { name: "price", type: "number" }, "missing"] as const;
    const book = xlsx.format([{ price: "19.90", day: "2026-01-31T08:30:00Z", secret: 1 }, { price: "n/a" }], { columns });
    expect(xlsx.rows(book, { header: false, typed: true })).toEqual([["Day", "price", "missing"], ["2026-01-31T08:30:00", 19.9], [null, "n/a"]]);
  });

  test("several sheets from generators and files", () => {
    function* numbers(): Generator<object> {
      for (let n = 1; n <= 5000; n++) yield { n };
    }
    const book = xlsx.format({
      sheets: [
        { sheet: "Numbers", rows: numbers() },
        { sheet: "CSV", rows: { csv: blobs.from("name;qty\nKöln;007\n", { charset: "windows-1252" }), charset: "windows-1252" } },
        { rows: { jsonl: '{"a":1}\r\n\n[2]' } },
        { rows: [] },
      ],
    });
    expect(xlsx.sheets(book).map((s) => s.name)).toEqual(["Numbers", "CSV", "Sheet3", "Sheet4"]);
    expect(xlsx.rows(book, { skip: 5000, header: false })).toEqual([["5000"]]);
    expect(xlsx.rows(book, { sheet: "csv", header: false })).toEqual([["name", "qty"], ["Köln", "007"]]);
    expect(xlsx.rows(book, { sheet: "Sheet3" })).toEqual([{ a: "1" }, { a: "2" }]);
    expect(xlsx.rows(book, { sheet: "Sheet4" })).toEqual([]);
  });

  test("a title above the header", () => {
    const book = xlsx.format([["Prices"], [], [null, " sku ", "qty"], [null, "A", 1]]);
    expect(failure(() => xlsx.rows(book))).toContain("xlsx.header: cell B3 has a value");
    expect(xlsx.rows(book, { skip: 2 })).toEqual([{ sku: "A", qty: "1" }]);
    expect(xlsx.rows(book, { skip: 1, columns: ["", "", "n"] })).toEqual([{ n: "1" }]);
  });

  test("errors", () => {
    expect(failure(() => xlsx.rows(xlsx.format([["a", "a"]])))).toContain('the name "a" twice');
    expect(failure(() => xlsx.rows(blobs.from("a;b\n")))).toContain("xlsx.unsupported: the file is CSV");
    expect(failure(() => xlsx.format([{}, 1 as never]))).toContain("xlsx.value: cannot write row 2");
    expect(failure(() => xlsx.format({ csv: "a,b\n1,2" }, { columns: ["c"] }))).toContain('its columns are "a", "b"');
    expect(failure(() => xlsx.format({ csv: 'a,b\n1,"2' }))).toContain("csv.syntax");
    expect(failure(() => xlsx.format("a,b" as never))).toContain("library.arguments");
    expect(failure(() => xlsx.format([], { columns: [{ name: "a", type: "money" as never }] }))).toContain("text, number or date");
  });
});

describe("zip", () => {
  const archive = zip.create([
    { name: "in/Größe.csv", data: "ä", modified: "2026-01-31T09:30:00+01:00" },
    blobs.from({ base64: "/w==" }, { name: "b.bin" }),
  ]);

  test("round trip", () => {
    expect(zip.list(archive)[0]).toEqual({ name: "in/Größe.csv", size: 2, modified: "2026-01-31T08:30:00Z" });
    expect(blobs.text(zip.read(archive, "in/Größe.csv"))).toBe("ä");
    expect(zip.extract(archive).map((f) => [f.name, blobs.base64(f)])).toEqual([["in/Größe.csv", "w6Q="], ["b.bin", "/w=="]]);
    expect(zip.read(zip.create([{ name: "only", data: "" }])).size).toBe(0);
    expect(zip.list(zip.create([]))).toEqual([]);
  });

  test("errors", () => {
    expect(failure(() => zip.read(archive))).toContain("has 2 files; specify one");
    expect(failure(() => zip.read(archive, "c"))).toContain('its files are "in/Größe.csv", "b.bin"');
    expect(failure(() => zip.create([{ name: "a", data: "" }, { name: "a", data: "" }]))).toContain("must be unique");
    for (const name of ["", ".", "../a", "/a", "a\\b", "C:a", "a/"]) {
      expect(failure(() => zip.create([{ name, data: "" }]))).toContain("zip.entry: file 1 has the invalid name");
    }
  });
});

describe("eml", () => {
  test("attachments are blobs", () => {
    const mail = eml.parse(blobs.from("From: a@example.com\nContent-Disposition: attachment; filename=a.csv\n\n1,2"));
    expect([mail.from.address, ...mail.attachments.map((a) => blobs.text(a.blob))]).toEqual(["a@example.com", "1,2"]);
    expect(failure(() => eml.parse("%PDF"))).toContain("eml.invalid");
  });
});
