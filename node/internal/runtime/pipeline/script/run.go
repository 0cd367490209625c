package script

import (
	"cmp"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/loop"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The functions of the script that concern its current context.
var (
	describeCall = callback{value.Int(0), value.Int(0)}
	operate      = callback{value.Int(0), value.Int(1)}
)

// enter starts the loop. Its arguments are the handle of an integration or a queue, and then those of the SDK's function.
func (b *Bridge) enter(op string, args arguments) (any, error) {
	env, isFaked, err := b.environment()
	if err != nil {
		return nil, err
	}
	input := args.at(1)
	if isFaked {
		env.RawInput = value.Append(nil, input)
	}
	defer b.host.Pause()()
	if op == "deliverQueued" {
		queue, err := b.handles.get[*pipeline.Queue](args.at(0))
		if err != nil {
			return nil, err
		}
		queue.Edited = queue.Edited || isFaked
		return loop.DeliverQueued(env, queue, input)
	}
	in, err := b.handles.get[*pipeline.Integration](args.at(0))
	if err != nil {
		return nil, err
	}
	in.Edited = in.Edited || isFaked // the script then runs each effect
	if op == "preview" {
		return loop.Preview(env, in, args.list(1), value.AsObject(args.at(2)))
	}
	return loop.Run(env, in, input)
}

// environment returns that of the service's call, or else one whose effects go to the script's context.
func (b *Bridge) environment() (env pipeline.Environment, isFaked bool, err error) {
	if env = b.host.Environment(); env.Host != nil {
		return env, false, nil
	}
	call, err := asObject(b.invoke(nil, describeCall))
	env.Host, env.Store = b.hostOf(operate), store.Transient{}
	env.IsJob, env.Message, env.HTTP = call.Get("isJob") == true, value.AsObject(call.Get("message")), value.AsObject(call.Get("http"))
	return env, true, err
}

// hostOf returns a host whose operations a function of the script runs.
func (b *Bridge) hostOf(f callback) pipeline.Host {
	return func(op string, data []byte) ([]byte, error) {
		args, err := value.Parse(data)
		if err != nil {
			return nil, err
		}
		result, err := b.invoke(nil, f, op, args)
		if err != nil {
			return nil, err
		}
		return value.Append(nil, result), nil
	}
}

// current returns the run for which the script is being called. Outside one, it returns a run that can only compute.
func (b *Bridge) current() *pipeline.Run {
	return cmp.Or(b.job.run, &b.job.outside)
}

// runOfCtx is like current, but outside a run it returns one for the context with a number. That stores nothing.
func (b *Bridge) runOfCtx(number any) (*pipeline.Run, error) {
	j := b.job
	if j.run != nil {
		return j.run, nil
	}
	if run := j.byCtx[value.AsInt(number)]; run != nil {
		return run, nil
	}
	env, _, err := b.environment()
	if err != nil {
		return nil, err
	}
	env.Store = store.Transient{}
	if j.byCtx == nil {
		j.byCtx = map[int]*pipeline.Run{}
	}
	run := &pipeline.Run{Call: pipeline.NewCall(env), Meta: &pipeline.Meta{}}
	j.byCtx[value.AsInt(number)] = run
	return run, nil
}

// inCurrentRun adapts a function that needs a run, although the script passes neither one nor a context.
func (b *Bridge) inCurrentRun(call func(run *pipeline.Run, args arguments) (any, error)) func(args arguments) (any, error) {
	return func(args arguments) (any, error) {
		run, err := b.runOfCtx(nil)
		if err != nil {
			return nil, err
		}
		return call(run, args)
	}
}

// inRunAt adapts a function whose argument with an index is a RunInfo.
func (b *Bridge) inRunAt(index int, call func(run *pipeline.Run, args arguments) (any, error)) func(args arguments) (any, error) {
	return func(args arguments) (any, error) {
		run, err := b.importRun(value.AsObject(args.at(index)))
		if err != nil {
			return nil, err
		}
		return call(run, args)
	}
}
