package quickjs

import (
	"net/http"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// valueSize is the least memory that a parsed value takes, in bytes.
const valueSize = 16

// buildDirect returns the module of a package that needs no script. It never starts a VM.
func (e *Engine) buildDirect(src Source) (*module, error) {
	m := &module{engine: e, name: src.Name, hash: src.Hash, direct: map[string]engine.DirectService{}}
	for _, s := range src.Direct {
		spec, place := service.Spec{Name: s.Name, Doc: s.Doc, Floats: true, API: src.APIs[s.Name]}, Message{File: s.File, Line: 1, Column: 1}
		if problems := engine.CompleteSpec(&spec, s.Timeout); len(problems) > 0 {
			place.Text = problems[0]
			return nil, engine.NewBuildError(m.name, place)
		}
		m.direct[s.Name] = s
		m.services = append(m.services, &deployed{module: m, spec: spec, place: place})
	}
	return m, nil
}

// runDirect runs an admitted call of such a module. It counts as waiting, because it runs no script.
func (t *task) runDirect() ([]byte, error) {
	e := t.module.engine
	e.pace.rest(&t.stride)
	e.admission.pause(t.ticket, 0)
	defer e.admission.resume(t.ticket)
	if most := int(e.cfg.MemoryPerVM / valueSize); len(t.call.Input) > most && ordered.Count(t.call.Input) > most {
		return nil, service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge,
			"the input of %s has more than %d values (service_memory is %d MiB); send it in parts, or as a file", t.name, most, e.cfg.MemoryPerVM>>20)
	}
	result, err := t.module.direct[t.name].Handle(t.ctx, t.call)
	if t.ctx.Err() != nil {
		return nil, t.ended()
	}
	return result, err
}
