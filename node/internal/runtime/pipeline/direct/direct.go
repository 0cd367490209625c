// Package direct serves the calls of an integration that has no expression, without a script.
package direct

import (
	"context"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/loop"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// maxIdle is the number of compiled programs that wait for a call.
const maxIdle = 64

// Handler is [service.Service.Handle].
type Handler = func(ctx context.Context, c *service.Call) ([]byte, error)

// Programs gives each running call a program of its own. It compiles the first one when it is needed.
type Programs struct {
	load        pipeline.Loader
	description string
	idle        chan pipeline.Program
}

// New returns the programs of a model.
func New(load pipeline.Loader, description string) *Programs {
	return &Programs{load: load, description: description, idle: make(chan pipeline.Program, maxIdle)}
}

// Integration returns the handler that runs the integration. With omitsTCPResult, it returns nothing for a TCP message,
// because a result would replace the channel's acknowledgement.
func (p *Programs) Integration(omitsTCPResult bool) Handler {
	return p.handler(func(env pipeline.Environment, program pipeline.Program, input any) (any, error) {
		result, err := loop.Run(env, program.Integration, input)
		if omitsTCPResult && env.Message.Get("tcp") != nil {
			return nil, err
		}
		return result, err
	})
}

// Queue returns the handler that delivers the queue with an index.
func (p *Programs) Queue(index int) Handler {
	return p.handler(func(env pipeline.Environment, program pipeline.Program, input any) (any, error) {
		return loop.DeliverQueued(env, program.Queues[index], input)
	})
}

func (p *Programs) handler(run func(pipeline.Environment, pipeline.Program, any) (any, error)) Handler {
	return func(ctx context.Context, c *service.Call) ([]byte, error) {
		input, err := parse(c.Input)
		if err != nil {
			return nil, service.Errorf(http.StatusBadRequest, service.CodeInvalid, "invalid input for %s: %v", c.Service, err)
		}
		program, err := p.take()
		if err != nil {
			return nil, err
		}
		result, err := run(pipeline.EnvironmentOf(ctx, c), program, input)
		p.put(program) // not after a panic, which can leave its state inconsistent
		if err != nil {
			return nil, err
		}
		return value.Append(nil, result), nil
	}
}

func parse(input []byte) (any, error) {
	if err := ordered.CheckDepth(input, 0); err != nil {
		return nil, err
	}
	return value.Parse(input)
}

func (p *Programs) take() (pipeline.Program, error) {
	select {
	case program := <-p.idle:
		return program, nil
	default:
		return p.load(p.description, nil)
	}
}

func (p *Programs) put(program pipeline.Program) {
	select {
	case p.idle <- program:
	default:
	}
}
