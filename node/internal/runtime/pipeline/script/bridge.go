// Package script connects the TypeScript module @signalbox/sdk/integration to package loop. A script's functions become
// parts of an integration, and built-in parts become objects of the script. See DESIGN.md.
package script

import (
	"errors"
	"fmt"
	"iter"
	"runtime/debug"
	"sync"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Host is what the engine provides while a script runs.
type Host interface {
	// Environment returns that of the call. Outside a service's call it has no Host, so effects go to the script's context.
	Environment() pipeline.Environment
	// Fault returns an operation's error in the form in which the SDK receives those.
	Fault(err error) string
	// Pause reports that the script waits for a run, until resume is called.
	Pause() (resume func())
	// BeginExpression ends the call unless EndExpression follows in time. line is that of the record, or 0.
	BeginExpression(at string, line int)
	// EndExpression reports that the expression has returned.
	EndExpression()
}

// errEnded is the result of a script's function that can no longer return.
var errEnded = errors.New("the script has ended")

// Bridge serves the script of one VM. Only [Bridge.Abandon] may be called by another goroutine.
type Bridge struct {
	load pipeline.Loader

	mu          sync.Mutex // held while Go code runs for the script
	host        Host
	memory      *pipeline.MemoryLimit // that of host, once a helper has needed it
	isAbandoned bool

	handles handles
	job     *job // nil until the script sends a message
}

// job is the state of the bridge during one call, one test or a package's top level.
type job struct {
	next  func() ([]byte, bool) // resumes the coroutine, which handles inbox
	stop  func()
	yield func([]byte) bool
	inbox []any

	parser  value.Parser
	scratch []byte
	depth   int // the number of unanswered requests of the script
	tickets int // the number of calls into the script so far
	awaited int // the ticket of the innermost unanswered one, or 0

	run      *pipeline.Run         // for which the script is being called, or nil
	outside  pipeline.Run          // stands for it otherwise
	byCtx    map[int]*pipeline.Run // for the built-in functions that it calls outside a run, by its number of the context
	retained retained
	segments []any // of the HL7 message that either side has sent last
	patched  []any // the results of hl7Patch in a preview's current mapping
	errors   remembered
	cleanups []func()
}

// New returns a bridge. load may be nil if no package imports its integration.yaml.
func New(load pipeline.Loader, host Host) *Bridge { return &Bridge{load: load, host: host} }

// Reset ends what a script has left unfinished, releases the memory of its runs, and replaces the host. Call it before
// and after a script runs.
func (b *Bridge) Reset(next Host) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.end()
	b.host, b.memory = next, nil
}

// Abandon is like [Bridge.Reset] for a script that cannot be stopped. Its later messages fail.
func (b *Bridge) Abandon() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isAbandoned = true
	b.end()
}

func (b *Bridge) end() {
	if b.job == nil {
		return
	}
	b.job.stop()
	for _, cleanup := range b.job.cleanups {
		cleanup()
	}
	b.job = nil
	b.handles.forget(temporary)
}

// Exchange passes a message of the script, and returns the next one for it as JSON.
func (b *Bridge) Exchange(text string) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.isAbandoned {
		return encode("throw", special{"error", object("message", errEnded.Error())})
	}
	b.start()
	message := arguments(value.AsList(b.job.parser.ParseValid(text)))
	if kind := message.text(0); (kind == "return" || kind == "throw") && value.AsInt(message.at(1)) != b.job.awaited {
		return b.unwind(message)
	}
	b.job.inbox = message
	next, _ := b.job.next()
	return next
}

func (b *Bridge) start() {
	if b.job == nil {
		b.job = &job{outside: pipeline.Run{Call: &pipeline.Call{}, Meta: &pipeline.Meta{}}}
		b.job.next, b.job.stop = iter.Pull(b.serve)
	}
}

// unwind handles the reply to an outer call. The script has skipped the inner ones, because it had no memory or stack left.
func (b *Bridge) unwind(reply arguments) []byte {
	b.end()
	if reply.text(0) == "throw" {
		return encode("throw", special{"error", reply.at(2)})
	}
	return encode("throw", special{"error", object("message", errEnded.Error())})
}

// serve is the coroutine.
func (b *Bridge) serve(yield func([]byte) bool) {
	b.job.yield = yield
	for isOpen := true; isOpen; {
		isOpen = yield(b.respond(b.job.inbox))
	}
}

// respond handles a request of the script.
func (b *Bridge) respond(request arguments) []byte {
	j := b.job
	j.depth++
	result, err := b.dispatchSafely(request)
	if j.depth--; j.depth == 0 {
		j.retained = retained{}
	}
	if err != nil {
		return encode("throw", b.exportError(err))
	}
	return encode("return", result)
}

func (b *Bridge) dispatchSafely(request arguments) (result any, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return b.dispatch(request.text(0), request[1:])
}

func (b *Bridge) dispatch(op string, args arguments) (any, error) {
	switch op {
	case "call":
		f, err := b.handles.get[*method](args.at(0))
		if err != nil {
			return nil, err
		}
		return f.call(args[1:])
	case "value":
		return b.compute(args.text(0), args[1:])
	case "define":
		l := &linker{Bridge: b, definition: value.AsInt(args.at(0))}
		defined := l.define(args.text(1), args[2:])
		return defined, l.err
	case "forget":
		for _, definition := range args.list(0) {
			b.handles.forget(value.AsInt(definition))
		}
		return nil, nil
	}
	return b.enter(op, args)
}

// callback names a function of the script.
type callback struct{ definition, index any }

// invoke calls a function of the script, and serves the requests that it sends meanwhile. run may be nil.
func (b *Bridge) invoke(run *pipeline.Run, f callback, args ...any) (any, error) {
	return b.await(run, "call", f, args)
}

// await sends a call in one of its forms, and returns its result.
func (b *Bridge) await(run *pipeline.Run, form any, f callback, args []any) (any, error) {
	j := b.job
	outerRun, outerTicket := j.run, j.awaited
	defer func() { j.run, j.awaited = outerRun, outerTicket }()
	if run != nil {
		j.run = run
	}
	j.tickets++
	j.awaited = j.tickets
	for next := encode(form, value.Int(j.tickets), f.definition, f.index, args); j.yield(next); {
		switch message := arguments(j.inbox); message.text(0) {
		case "return":
			return message.at(2), nil
		case "throw":
			j.retained = retained{runs: j.retained.runs} // it may have failed to read the message
			return nil, b.importError(message.at(2))
		default:
			next = b.respond(message)
		}
	}
	return nil, errEnded
}
