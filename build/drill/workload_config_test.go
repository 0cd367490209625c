//go:build linux

package drill_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/wire/revisionapi"
)

// configWorkload writes the id of each operation into its node's dictionary and into the
// reason of its change. The value of an operation is its revision.
type configWorkload struct{ ledger }

const changeReason = "drill change %d of %s"

func dictionary(name string, value int64) string {
	return fmt.Sprintf("kind: dictionary\nname: %s\nspec: {table: \"key,value\\nlast,%d\\n\"}\n", name, value)
}

func (*configWorkload) setup(c *cluster) fixture {
	var all []string
	for _, n := range c.nodes {
		all = append(all, dictionary(n.Name, 0))
	}
	return fixture{every: time.Second, routes: []string{"config.read"}, definitions: strings.Join(all, "---\n"), code: `
export const read = service({ name: "config.read",
  handle: (ctx, { name }) => Number(ctx.dictionary(name).translate({ from: "key", to: "value", code: "last" })) });`}
}

func (w *configWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) (err error) {
		op.value, err = n.apply(ctx, dictionary(n.Name, op.id), fmt.Sprintf(changeReason, op.id, n.Name))
		return err
	})
}

func (w *configWorkload) verify(t *testing.T, c *cluster, f findings) {
	ops := c.odbLoss.excuse(w.operations())
	f.checkIncreasing("revision", ops)
	for _, n := range c.nodes {
		var history []revisionapi.Revision
		await(t, n.Name+" to serve the newest change in its history", func() (err error) {
			if history, err = readHistory(t.Context(), n); err != nil {
				return err
			}
			return servesNewest(t.Context(), n, history)
		})
		effects, revisions := map[int64]int{}, map[int64]int64{}
		for _, r := range history {
			id, _ := changeOf(r)
			effects[id]++
			revisions[id] = r.Revision
		}
		for _, op := range only(ops, confirmed) {
			switch revision, found := revisions[op.id]; {
			case c.pruned && op.value < history[len(history)-1].Revision:
				effects[op.id]++
			case found && revision != op.value:
				f.add("change has another revision on "+n.Name, "%v, now %d", op, revision)
			}
		}
		f.checkEffects("change on "+n.Name, ops, effects)
		if err := c.command(n, "audit", "verify"); err != nil {
			f.add("hash chain broken", "%v", err)
		}
	}
}

// changeOf returns the operation that created a revision and its dictionary; id 0 if none did.
func changeOf(r revisionapi.Revision) (id int64, name string) {
	fmt.Sscanf(r.Reason, changeReason, &id, &name)
	return id, name
}

// readHistory returns all revisions, the newest first.
func readHistory(ctx context.Context, n *node) (all []revisionapi.Revision, err error) {
	for q := (revisionapi.HistoryInput{Limit: 1000}); ; q.Before = &all[len(all)-1].Revision {
		page, err := n.admin.Call(ctx, revisionapi.History, q)
		all = append(all, page.Items...)
		if err != nil || page.Next == "" {
			return all, err
		}
	}
}

func servesNewest(ctx context.Context, n *node, history []revisionapi.Revision) error {
	checked := map[string]bool{}
	for _, r := range history {
		newest, name := changeOf(r)
		if newest == 0 || checked[name] {
			continue
		}
		checked[name] = true
		var served int64
		if err := n.call(ctx, "config.read", map[string]string{"name": name}, &served); err != nil {
			return err
		}
		if served != newest {
			return fmt.Errorf("it serves change %d of dictionary %s, want %d", served, name, newest)
		}
	}
	return nil
}
