package quickjs

import (
	"context"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/pipeline"
)

// bench is what the script of one test has of the node.
type bench struct {
	engine.TestHost
	ctx     context.Context //nolint:containedctx // a bench is one run
	machine *machine
	over    atomic.Bool // the test was given up; its script may still run
}

// bench prepares an idle machine for its next job.
func (s *suite) bench(ctx context.Context, m *machine, deadline time.Time) *bench {
	m.pipeline.Reset(outsideCall{&pipeline.Environment{Context: ctx, Blobs: s.blobs}})
	return &bench{ctx: ctx, machine: m, TestHost: engine.TestHost{Library: s.engine.library, Blobs: s.blobs, Databases: &s.scratch, Floats: true, Deadline: deadline}}
}

// host runs an operation of a test.
func (b *bench) host(op string, args []byte) ([]byte, error) {
	switch {
	case b.over.Load():
		return nil, errGone
	case op != "test.drain":
		return b.Run(b.ctx, op, args)
	}
	if err := b.machine.drain(); err != nil {
		return nil, err
	}
	return []byte("null"), nil
}
