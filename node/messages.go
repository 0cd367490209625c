package node

import (
	"context"
	"path/filepath"

	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/runtime/trial"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// openMessages builds what remembers messages and sends them again.
func (n *Node) openMessages(context.Context) error {
	n.messages = messagelog.New(messagelog.Config{
		Node:        n.cfg.Name,
		ID:          n.identity.ID(),
		Dir:         filepath.Join(n.cfg.Dir, datadir.Messages),
		Nodes:       n.peers,
		Cipher:      n.keyring,
		Secrets:     n.book.Secrets(),
		Runs:        n.store,
		DeadLetters: n.letters,
		Now:         n.clock.Now,
		Log:         n.log,
		Members:     func() []odb.Member { return n.roster.History() },
		CheckResend: n.outcomes.CheckResend,
		Sender: &messagelog.Sender{
			Tracer:    n.tracer,
			Invoker:   n.invoker,
			Services:  n.registry,
			InvokerAt: n.callThen,
			Snapshot:  func() *odb.Snapshot { return n.rec.Snapshot() },
			Sources:   func() messagelog.Sources { return n.intake },
		},
	})
	return nil
}

// trials returns what runs undeployed code with the input of a message.
func (n *Node) trials() *trial.Runner {
	return trial.New(trial.Config{
		Messages: n.messages,
		Services: n.services,
		Timeout:  n.cfg.ServiceTimeout,
		Spool:    n.spool,
		Local:    fileops.Operations(filepath.Join(n.cfg.Dir, datadir.Spool)),
		External: []map[string]service.Operation{
			n.topics.Operations(),
			n.workflows.Operations(),
			n.outgoing.Operations(),
			n.state.Operations(),
			n.security.Operations(),
		},
	})
}

// callThen returns what calls a service as it was in the package with a hash.
func (n *Node) callThen(ctx context.Context, service, hash string) (then messagelog.Invoker, release func(), err error) {
	services, err := n.services.Then(ctx, service, hash)
	if err != nil {
		return nil, nil, err
	}
	return n.invoker.With(services), services.Close, nil
}
