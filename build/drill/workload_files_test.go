//go:build linux

package drill_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// filesWorkload drops files into one folder that all nodes watch. The service reports each
// delivery to the partner.
type filesWorkload struct {
	ledger
	partner partner
	inbox   string
}

func (w *filesWorkload) setup(c *cluster) fixture {
	w.inbox = filepath.Join(c.files, "inbox")
	must(c.t, os.Mkdir(w.inbox, 0o700))
	w.partner.listen(c, "/files", 100*time.Millisecond)
	return fixture{
		every: 500 * time.Millisecond,
		definitions: fmt.Sprintf("kind: outgoing\nname: inbox\nspec: {type: folder, folder: {root: %q}}\n---\n", w.inbox) +
			"kind: channel\nname: files\nspec: {transport: file, connection: inbox, service: files.take, max_in_flight: 2, file: {settle: 0s, every: 250ms}}\n",
		code: `
export const take = service({ name: "files.take", handle(ctx, { id }) {
  const { id: token, attempt, file } = ctx.message;
  ctx.conn.http("partner").post("/files", { json: { id, key: file.name, token, attempt } });
} });`,
	}
}

func (w *filesWorkload) step(_ context.Context, n *node) {
	w.record(n, func(op *operation) error {
		op.key = fmt.Sprintf("%07d.json", op.id)
		path := filepath.Join(w.inbox, op.key)
		if err := os.WriteFile(path+".part", fmt.Appendf(nil, `{"id":%d}`, op.id), 0o600); err != nil {
			return err
		}
		return os.Rename(path+".part", path)
	})
}

// progress ignores the node, because any node may take a file.
func (w *filesWorkload) progress(_ *node, since time.Time) error {
	if !w.partner.received(since, func(d delivery) bool { return d.begin.After(since) }) {
		return errors.New("no file has been delivered")
	}
	return nil
}

func (w *filesWorkload) verify(t *testing.T, c *cluster, f findings) {
	done := w.awaitArchived(f)
	deliveries := groupBy(w.partner.deliveries(), deliveryKey)
	effects := map[int64]int{}
	for _, op := range w.operations() {
		effects[op.id] = done[op.key]
		all := deliveries[op.key]
		if len(all) == 0 && done[op.key] > 0 {
			f.add("file archived without work", "%v", op)
		}
		for i, d := range all {
			switch {
			case d.ID != op.id:
				f.add("wrong content", "%v", d)
			case d.Token != all[0].Token:
				f.add("message id changed", "%v", all)
			case i > 0 && d.Attempt == all[i-1].Attempt && !c.kills.overlap(op.begin, d.begin):
				f.add("file delivered again without a kill or a failure", "%v", all)
			}
		}
	}
	f.checkEffects("file", w.operations(), effects)
	t.Logf("%d repeated deliveries", len(w.partner.deliveries())-len(deliveries))
}

// awaitArchived returns the result of [filesWorkload.archived] once it has every confirmed file. A walk
// misses a file that moves from work to done between the listings of these folders.
func (w *filesWorkload) awaitArchived(f findings) (done map[string]int) {
	err := poll(patience, func() (err error) {
		if done, err = w.archived(); err != nil {
			return err
		}
		for _, op := range only(w.operations(), confirmed) {
			if done[op.key] == 0 {
				return fmt.Errorf("%s is not in done", op.key)
			}
		}
		return nil
	})
	if err != nil {
		f.add("file not processed", "%v", err)
	}
	return done
}

// archived counts the files below done by name. It returns an error if one is anywhere else.
func (w *filesWorkload) archived() (map[string]int, error) {
	done := map[string]int{}
	var pending []string
	err := fs.WalkDir(os.DirFS(w.inbox), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || d.IsDir():
		case strings.HasPrefix(path, "done/"):
			done[d.Name()]++
		case !strings.HasPrefix(d.Name(), "."):
			pending = append(pending, path)
		}
		return err
	})
	if err == nil && len(pending) > 0 {
		err = fmt.Errorf("%d files are not in done, such as %s", len(pending), pending[0])
	}
	return done, err
}
