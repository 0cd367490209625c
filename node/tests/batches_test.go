package tests_test

import (
	"archive/zip"
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

// priceCode inserts a batch once: its index is unique in the same transaction.
const priceCode = `import { service, t, xlsx } from "@signalbox/sdk";
export const load = service({
  name: "prices.load",
  input: t.array(t.object({ sku: t.string(), name: t.string(), stock: t.int(), price: t.decimal(), day: t.date() })),
  handle(ctx, rows) {
    const { id, batch } = ctx.message!;
    ctx.conn.sql("shop").transaction((tx) => {
      if (tx.exec("insert into batches values (:id, :index) on conflict do nothing", { id, index: batch!.index }).affected === 0) return;
      tx.execMany("insert into prices values (:sku, :name, :stock, :price, :day)", rows);
    });
    if (batch!.rejects) {
      const csv = ctx.conn.file("inbox").read({ path: batch!.rejects, as: "blob" }).blob!;
      ctx.conn.file("reports").write({ path: "rejected.xlsx", blob: xlsx.format({ csv }), replace: true });
    }
  },
});
`

const priceTables = `create table prices (sku text, name text, stock int, price numeric(12,2), day date);
create table batches (id text, index int, primary key (id, index))`

func shopDefinition(s *testservers.Server) string {
	return fmt.Sprintf(`kind: outgoing
name: shop
spec: {type: sql, driver: postgres, host: %s, port: %d, database: %s, username: %s, password: %q, allow: [127.0.0.0/8], options: {sslmode: disable}}
---
`, s.Host, s.Port, s.Database, s.User, s.Password)
}

const priceDefinitions = `kind: outgoing
name: inbox
spec: {type: folder, folder: {root: inbox}}
---
kind: outgoing
name: reports
spec: {type: folder, folder: {root: reports}}
---
kind: channel
name: prices
spec:
  {transport: file, connection: inbox, service: prices.load, attempts: 1, csv: {decimal: comma, date_format: dd.MM.yyyy},
   file: {batch: 1000, bad_records: reject, settle: 0s, every: 50ms}}
`

// badEvery is the distance between the rows of a price list that have no price.
const badEvery = 997

// dropPriceList moves a zipped price list of about 72 bytes per row into a folder.
func dropPriceList(t *testing.T, folder string, rows int) {
	t.Helper()
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	entry, _ := z.Create("prices.csv")
	w := bufio.NewWriter(entry)
	fmt.Fprint(w, "sku;name;stock;price;day\r\n")
	for i := 1; i <= rows; i++ {
		price := fmt.Sprintf("1.%03d,50", i%1000)
		if i%badEvery == 0 {
			price = "=on request"
		}
		fmt.Fprintf(w, "A%07d;\"Schraube M%d; verzinkt, Größe %07d\";%d;%s;01.03.2027\r\n", i, i%90, i, i%500, price)
	}
	staged := filepath.Join(folder, ".prices.zip")
	if err := errors.Join(w.Flush(), z.Close(), os.MkdirAll(folder, 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(staged, archive.Bytes(), 0o600), os.Rename(staged, filepath.Join(folder, "prices.zip"))); err != nil {
		t.Fatal(err)
	}
}

func openShop(t *testing.T) (*testservers.Server, *pgx.Conn) {
	t.Helper()
	server := testservers.Postgres(t)
	db, err := pgx.Connect(t.Context(), dsnOf("postgres", server))
	if err == nil {
		_, err = db.Exec(t.Context(), priceTables)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.PgConn().Conn().Close() })
	return server, db
}

func install(t *testing.T, admin *client.Client, code, definitions string) {
	t.Helper()
	pkg := api.NewPackage("prices", map[string][]byte{"main.ts": []byte(code)})
	if _, err := admin.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "prices.yaml", Text: definitions}}})); err != nil {
		t.Fatal(err)
	}
}

// A price list survives kill -9 and a failing database: every valid row arrives once, and every
// other one is in the report once. The chaos tier uses a 100 MB file.
func TestPriceListSurvivesKillAndResend(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	rows := 10_000
	if testkit.In(testkit.Chaos) {
		rows = 1_400_000
	}
	testPriceList(t, rows, 1)
}

// At the kill, a later batch is stored but has no checkpoint.
func TestParallelPriceListSurvivesKillAndResend(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	testPriceList(t, 20_000, 3)
}

func testPriceList(t *testing.T, rows, parallel int) {
	t.Helper()
	definitions := strings.Replace(priceDefinitions, "batch: 1000,", fmt.Sprintf("batch: 1000, parallel: %d,", parallel), 1)
	server, db := openShop(t)
	exec := func(sql string) {
		t.Helper()
		if _, err := db.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	half, late := rows/2000, rows/1000-3
	exec(fmt.Sprintf("alter table batches add constraint late check (index <> %d)", late))
	dir := filepath.Join(testkit.DataDir(t), "node")
	p := nodetest.Up(t, kittest.Binary(t), dir)
	install(t, p.API, priceCode, shopDefinition(server)+definitions)
	exec(fmt.Sprintf(`create function pause() returns trigger language plpgsql as $$ begin perform pg_advisory_xact_lock(1); return new; end $$;
		create trigger pause before insert on batches for each row when (new.index = %d) execute function pause(); select pg_advisory_lock(1)`, half))
	dropPriceList(t, filepath.Join(dir, "files", "inbox"), rows)
	awaitStoredBatches(t, db, half+parallel-1)
	testkit.Succeeds(t, func() error {
		s, err := p.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil || len(s.Files) != 1 || s.Files[0].Batches != half || s.Files[0].Records != int64(half)*1000 {
			return fmt.Errorf("the progress is %+v (%v)", s.Files, fmt.Sprint(err))
		}
		return nil
	})
	p.Kill()
	exec("select pg_advisory_unlock(1)")

	p = nodetest.Up(t, kittest.Binary(t), dir)
	awaitStoredBatches(t, db, late)
	failed := awaitMessage(t, p.API, "failed")
	if want := fmt.Sprintf("batch %d (prices.csv, lines %d to %d)", late, late*1000+2, late*1000+1001); !strings.Contains(failed.Error, want) {
		t.Errorf("the error is %q, want %q", failed.Error, want)
	}
	exec("alter table batches drop constraint late")
	if out, err := p.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}})); err != nil || out.Items[0].Outcome != "done" && out.Items[0].Outcome != "processing" {
		t.Fatalf("resend: %+v, %v", out, err)
	}
	awaitMessage(t, p.API, "resolved")
	var all, distinct int
	var sample string
	err := db.QueryRow(t.Context(), `select count(*), count(distinct sku), (select concat_ws('|', name, price, day) from prices where sku = 'A0000007') from prices`).Scan(&all, &distinct, &sample)
	if want := rows - rows/badEvery; err != nil || all != want || distinct != want || sample != "Schraube M7; verzinkt, Größe 0000007|1007.50|2027-03-01" {
		t.Errorf("got %d rows with %d keys, want %d; row 7 is %q (%v)", all, distinct, want, sample, err)
	}
	wantReport(t, filepath.Join(dir, "files", "reports", "rejected.xlsx"), rows/badEvery)
}

// awaitStoredBatches waits until the database has so many batches, for as long as their number grows.
func awaitStoredBatches(t *testing.T, db *pgx.Conn, want int) {
	t.Helper()
	for stored := 0; stored < want; {
		goal := min(stored+50, want)
		testkit.Succeeds(t, func() error {
			err := db.QueryRow(t.Context(), "select count(*) from batches").Scan(&stored)
			if err == nil && stored < goal {
				err = fmt.Errorf("%d of %d batches are stored", stored, want)
			}
			return err
		})
	}
}

// awaitMessage waits until the log has exactly one message, in a state.
func awaitMessage(t *testing.T, api *client.Client, state string) (m messageapi.Message) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		list, err := api.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "prices", From: time.Now().Add(-time.Hour)})
		if err != nil || len(list.Items) != 1 || list.Items[0].State != state {
			return fmt.Errorf("want one %s message, got %+v (%v)", state, list.Items, fmt.Sprint(err))
		}
		m = list.Items[0]
		return nil
	})
	return m
}

func wantReport(t *testing.T, path string, rejected int) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	sheet, err := xlsx.Open(bytes.NewReader(data), int64(len(data)), xlsx.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer sheet.Close()
	for n := 0; ; n++ {
		_, cells, err := sheet.Next()
		if errors.Is(err, io.EOF) && n == rejected+1 {
			return
		}
		if err != nil || n > 0 && (cells[1].Text != fmt.Sprint(n*badEvery+1) || cells[2].Text != "price") {
			t.Fatalf("row %d of %d in the report is %v: %v", n, rejected, cells, err)
		}
	}
}
