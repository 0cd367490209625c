package quickjs

import "context"

// What a call is expected to use: a machine with its package, and what becomes of each
// byte of its input (a list of objects takes eight, and as many again when it is copied).
const (
	idleMachine  = 2 << 20
	inputFactor  = 16
	inputAtLeast = 2 // a text and its copy: what no machine can do without
)

// MaxInput implements [service.Sized]: no machine holds a longer one, whatever it does.
func (s *deployed) MaxInput() int64 { return s.module.engine.cfg.MemoryPerVM / inputAtLeast }

// needs is how much memory a call with an input of so many bytes is expected to use.
func (c Config) needs(input int) int64 {
	return min(idleMachine+inputFactor*int64(input), c.MemoryPerVM)
}

// holdMemory waits until the calls under way leave enough memory for one more.
func (e *Engine) holdMemory(ctx context.Context, input int) (leave func(), err error) {
	if e.memory == nil {
		return func() {}, nil
	}
	n := e.cfg.needs(input)
	if !e.memory.TryAcquire(n) && e.memory.Acquire(ctx, n) != nil { // Acquire alone fails on an ended ctx even with room
		return nil, noRoom(ctx, "the node's memory")
	}
	return func() { e.memory.Release(n) }, nil
}
