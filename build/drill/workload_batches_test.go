//go:build linux

package drill_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// batchesPerFile is the number of rows in each file, and each row is a batch.
const batchesPerFile = 4

// batchesWorkload is filesWorkload on a channel with file.batch. The ID of a delivery is the
// number in its row, and Attempt is its batch index.
type batchesWorkload struct{ filesWorkload }

func (w *batchesWorkload) setup(c *cluster) fixture {
	w.inbox = filepath.Join(c.files, "tables")
	must(c.t, os.Mkdir(w.inbox, 0o700))
	w.partner.listen(c, "/batches", 50*time.Millisecond)
	return fixture{
		every: time.Second,
		definitions: fmt.Sprintf("kind: outgoing\nname: tables\nspec: {type: folder, folder: {root: %q}}\n---\n", w.inbox) +
			"kind: channel\nname: batches\nspec: {transport: file, connection: tables, service: batches.take, max_in_flight: 2, file: {batch: 1, settle: 0s, every: 250ms}}\n",
		code: `
export const take = service({ name: "batches.take", handle(ctx, [row]) {
  const { id: token, batch, file } = ctx.message;
  ctx.conn.http("partner").post("/batches", { json: { id: Number(row.n), key: file.name, token, attempt: batch.index } });
} });`,
	}
}

func (w *batchesWorkload) step(_ context.Context, n *node) {
	w.record(n, func(op *operation) error {
		op.key = fmt.Sprintf("%07d.csv", op.id)
		path := filepath.Join(w.inbox, op.key)
		if err := os.WriteFile(path+".part", []byte("n\n0\n1\n2\n3\n"), 0o600); err != nil {
			return err
		}
		return os.Rename(path+".part", path)
	})
}

// verify allows only the unfinished batch to repeat.
func (w *batchesWorkload) verify(t *testing.T, c *cluster, f findings) {
	done := w.awaitArchived(f)
	deliveries := groupBy(w.partner.deliveries(), deliveryKey)
	effects := map[int64]int{}
	for _, op := range w.operations() {
		effects[op.id] = done[op.key]
		all, next := deliveries[op.key], 0
		for _, d := range all {
			switch {
			case d.ID != int64(d.Attempt) || d.Token != all[0].Token:
				f.add("batch changed", "%v", all)
			case d.Attempt == next:
				next++
			case d.Attempt != next-1:
				f.add("batch skipped, or finished batch repeated", "%v", all)
			}
		}
		if done[op.key] > 0 && next != batchesPerFile {
			f.add("file archived without all its batches", "%v: %v", op, all)
		}
	}
	f.checkEffects("file in batches", w.operations(), effects)
	t.Logf("%d repeated batches", len(w.partner.deliveries())-batchesPerFile*len(deliveries))
}
