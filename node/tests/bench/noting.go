package bench

import (
	"context"
	"fmt"
	"path/filepath"

	"signalbox.internal/build/testkit"
)

// noted is what one service makes in a node that notes all, and in one that notes nothing.
type noted struct {
	name, path, script string
	least              float64 // the share of the throughput that must remain
	on, off            contender
}

// noting measures what it costs that a node keeps messages, counts, and notes spans and
// requests, as it does by default, beside one that does none of it. Two processes of the same
// program differ by more than that, so several pairs are measured.
func (b *bench) noting(ctx context.Context) error {
	const pairs = 3
	all := []*noted{
		{name: "Go service", path: "/bench", least: 0.82},
		{name: "TypeScript order service", path: "/order", least: 0.85},
	}
	for i, request := range []string{goRequest, orderRequest()} {
		script, err := b.script(fmt.Sprintf("noting%d.lua", i), request)
		if err != nil {
			return err
		}
		all[i].script = script
	}
	for i := range pairs {
		if err := b.notingPair(ctx, filepath.Join(b.dir, fmt.Sprint("pair", i)), all); err != nil {
			return err
		}
	}
	for _, c := range all {
		kept := medianRatio(c.on.requests, c.off.requests)
		m := testkit.Measured(c.name+" with default recording", median(c.on.requests), "/s")
		b.report(m.Against("no recording", median(c.off.requests)).Ratio(kept).AtLeast(c.least).Target(0.9))
	}
	return nil
}

// notingPair adds the rounds of two new nodes.
func (b *bench) notingPair(ctx context.Context, dir string, all []*noted) error {
	seeing, seen, err := startNode(ctx, b.self, "peer", "node", filepath.Join(dir, "seeing"))
	if err != nil {
		return err
	}
	defer seeing.stop()
	blind, unseen, err := startNode(ctx, b.self, "peer", "blind", filepath.Join(dir, "blind"))
	if err != nil {
		return err
	}
	defer blind.stop()
	for _, c := range all {
		c.on.url, c.on.program, c.off.url, c.off.program = seen.Traffic, seeing, unseen.Traffic, blind
		load := hopLoad{few.connections, c.path, c.script}
		for _, turns := range [][]*contender{{&c.on, &c.off}, {&c.off, &c.on}} { // the first of two has it easier
			if err := b.rounds(ctx, load, turns...); err != nil {
				return err
			}
		}
	}
	return nil
}
