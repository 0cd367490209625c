package node

import (
	"path/filepath"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/runtime/mails"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/workflow/unknownstep"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/node/service"
)

func (n *Node) newOutcomes() *outcomes.Store {
	return outcomes.New(outcomes.Config{
		Node:    n.cfg.Name,
		Dir:     filepath.Join(n.cfg.Dir, datadir.Outcomes),
		ODB:     n.store,
		Secrets: n.book.Secrets(),
		Now:     n.clock.Now,
		Log:     n.log,
		Cipher:  n.durable,

		RequireUpgraded: n.requireUpgraded,
		ContentRule:     func(channel string) api.ContentRule { return n.messages.ContentRule(channel) },
		Question:        mails.Question,
		Claims:          mcp.ClaimRules(n.checkToolResult),
		Steps:           unknownstep.Steps{},
	})
}

// trackers returns what records the outcomes of the invoker's calls.
func (n *Node) trackers() service.Outcomes { return mails.New(n.outcomes, n.log) }
