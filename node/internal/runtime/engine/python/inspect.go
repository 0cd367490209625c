package python

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// inspection is the result of the inspect command.
type inspection struct {
	Services   []declaration
	Plan       json.RawMessage
	Errors     []engine.Message
	Warnings   []engine.Message
	Unconfined string // why Landlock is not in use
}

// declaration is what an adapter reports about one service.
type declaration struct {
	Name, Doc, Timeout string
	Input, Output      json.RawMessage
	File               string
	Line               int
	Unparsed, Options  bool
	Uses               []service.Use
	Workflow           *service.WorkflowSpec
}

// Load implements [engine.Engine]. It imports the package in a temporary worker.
func (e *Engine) Load(ctx context.Context, src engine.Source) (service.Module, error) {
	m, err := e.build(ctx, src)
	if err != nil {
		return nil, err
	}
	for _, w := range m.warnings {
		e.log.WarnContext(ctx, "warning in package code", "package", src.Name, "place", w.String())
	}
	m.warmUp(ctx)
	return m, nil
}

// warmUp starts the worker if another version of the package has one, so that the calls after
// a deployment do not spend their timeout on imports. After a failure, the first call tries again.
func (m *module) warmUp(ctx context.Context) {
	e, replaces := m.engine, false
	e.mu.Lock()
	for w := range e.workers {
		replaces = replaces || w.module.name == m.name && w.module.current == w
	}
	e.mu.Unlock()
	if !replaces {
		return
	}
	if w, _, err := m.claim(false); err == nil && w != nil {
		defer w.release(nil)
		select {
		case <-w.ready:
		case <-ctx.Done():
		}
	}
}

// Check implements [engine.Engine]. Along with a build error, it returns the warnings and the
// services that it found nevertheless.
func (e *Engine) Check(ctx context.Context, src engine.Source) (engine.Checked, error) {
	m, err := e.unpack(ctx, src)
	if err != nil {
		return engine.Checked{}, err
	}
	defer m.Close()
	found, err := m.inspect(ctx, src.PythonSources())
	if err == nil {
		err = m.declare(found)
	}
	checked := engine.Checked{Warnings: m.warnings}
	for _, s := range m.services {
		checked.Services = append(checked.Services, m.byName[s.Spec().Name].checked)
	}
	return checked, err
}

func (e *Engine) build(ctx context.Context, src engine.Source) (*module, error) {
	m, err := e.unpack(ctx, src)
	if err != nil {
		return nil, err
	}
	files := src.PythonSources()
	found, err := m.inspect(ctx, files)
	// Earlier versions ignored service files that are named like tests, so a stored package may have broken ones.
	if plain := src.Names(engine.IsPythonSource); src.Stored && len(plain) < len(files) && len(found.Errors) > 0 {
		if without, err := m.inspect(ctx, plain); err == nil && len(without.Errors) == 0 && len(without.Services) > 0 {
			found = without
			found.Warnings = append(found.Warnings, engine.Message{Text: "service files that are named like tests are ignored because they have errors; deploy the package again to see them"})
		}
	}
	if err == nil {
		err = m.declare(found)
	}
	if err != nil {
		m.Close()
		return nil, err
	}
	return m, nil
}

// session is a worker that runs commands instead of calls.
type session struct {
	worker *worker
	thread *thread // nil until the first command
}

func (m *module) open() (*session, error) {
	m.engine.mu.Lock()
	defer m.engine.mu.Unlock()
	m.engine.makeRoom(typicalWorker)
	w, err := m.spawn()
	return &session{worker: w}, err
}

func (s *session) close() {
	s.worker.stop(nil)
	<-s.worker.dead
}

// run runs a command and decodes its result.
func (s *session) run(ctx context.Context, name string, args, result any, run commandHost) error {
	body, err := json.Marshal(args)
	if err == nil && s.thread == nil {
		s.thread, err = s.worker.next(ctx)
	}
	if err == nil {
		body, err = s.thread.command(ctx, name, body, run)
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(body, result)
}

func (m *module) inspect(parent context.Context, files []string) (found inspection, err error) {
	e := m.engine
	s, err := m.open()
	if err != nil {
		return found, err
	}
	defer s.close()
	ctx, cancel := context.WithTimeout(parent, e.cfg.LoadTimeout)
	defer cancel()
	err = s.run(ctx, "inspect", files, &found, m.loading)
	switch {
	case parent.Err() != nil:
		return found, fmt.Errorf("load package %s: %w", m.name, parent.Err())
	case err != nil:
		message := locate(service.AsError(err))
		if ctx.Err() != nil {
			message.Text = fmt.Sprintf("the package's top-level code ran for more than %v", e.cfg.LoadTimeout)
		}
		return found, engine.NewBuildError(m.name, message)
	case found.Unconfined != "":
		e.warned.Do(func() { e.log.WarnContext(ctx, "Python workers are not confined", "reason", found.Unconfined) })
	}
	return found, nil
}

var firstFrame = regexp.MustCompile(`^ +at .*? \((.+):(\d+)\)`)

// locate returns an error as a message at its innermost frame.
func locate(e *service.Error) engine.Message {
	fault := e.Fault()
	message := engine.Message{Text: fault.Message}
	if m := firstFrame.FindStringSubmatch(e.Stack); m != nil {
		message.File, message.Column = m[1], 1
		message.Line, _ = strconv.Atoi(m[2]) //nolint:errcheck // the pattern matches only digits
	}
	return message
}

// declare creates the module's services, or returns every error in their declarations.
func (m *module) declare(found inspection) error {
	messages := found.Errors
	m.plan, m.warnings, m.byName = found.Plan, found.Warnings, map[string]*deployed{}
	for _, d := range found.Services {
		spec := service.Spec{Name: d.Name, Doc: d.Doc, Input: d.Input, Output: d.Output, Unparsed: d.Unparsed, Options: d.Options, Workflow: d.Workflow}
		errs := engine.CompleteSpec(&spec, d.Timeout)
		if err := odb.CheckName(d.Name); err != nil {
			errs = append(errs, fmt.Sprintf("service %s: %v", d.Name, err))
		}
		for _, text := range errs {
			messages = append(messages, engine.Message{File: d.File, Line: d.Line, Column: 1, Text: text})
		}
		s := &deployed{module: m, checked: engine.CheckedService{Spec: spec, File: d.File, Line: d.Line, Column: 1, Uses: d.Uses}}
		m.services, m.byName[d.Name] = append(m.services, s), s
	}
	if len(m.services) == 0 && len(messages) == 0 {
		messages = append(messages, engine.Message{Text: `no service is declared: decorate a function with @service("NAME") from the signalbox module`})
	}
	if len(messages) > 0 {
		return engine.NewBuildError(m.name, messages...)
	}
	return nil
}
