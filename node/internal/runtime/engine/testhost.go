package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector/sql"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// maxTestLog is the number of log lines retained for one test.
const maxTestLog = 200

// Library runs the operations that only compute, for code that runs outside a call.
type Library map[string]library.Op

// Loading runs an operation for a package's top-level code, which may only compute and log.
func (l Library) Loading(ctx context.Context, log *slog.Logger, pkg, op string, args []byte) ([]byte, error) {
	if op == "log" {
		var line struct{ Level, Message string }
		if err := json.Unmarshal(args, &line); err != nil {
			return nil, service.Errorf(0, service.CodeArguments, "log: %v", err)
		}
		log.InfoContext(ctx, "package logged while loading", slog.String("package", pkg), slog.String("level", line.Level), slog.String("message", line.Message))
		return []byte("null"), nil
	}
	if l[op] == nil {
		return nil, service.Errorf(0, service.CodeOperation, "%s cannot be used while the package is loading: call it inside a handler", op)
	}
	return l.run(ctx, op, args)
}

func (l Library) run(ctx context.Context, op string, args []byte) ([]byte, error) {
	if err := library.CheckDepth(args, 0); err != nil {
		return nil, err
	}
	result, err := l[op](ctx, args)
	if err != nil {
		return nil, err
	}
	return json.Marshal(result)
}

// TestHost runs the host operations of one test: the library, blobs and the support for the
// test kits. It reaches no service and no connection.
type TestHost struct {
	Library   Library
	Blobs     *service.Blobs
	Databases *sql.Scratch
	Floats    bool // see [service.Spec]
	Deadline  time.Time
	Lines     []string // logged so far

	onBlobs   map[string]service.Operation
	workflow  *workflow.Simulation
	replaying bool // the function of workflow is running
}

// Run runs one operation.
func (h *TestHost) Run(ctx context.Context, op string, args []byte) ([]byte, error) {
	if err := h.checkReplay(op); err != nil {
		return nil, err
	}
	switch op {
	case "test.workflow":
		return h.simulate(args)
	case "log":
		return h.log(args)
	case "remaining":
		return json.Marshal(max(0, time.Until(h.Deadline).Milliseconds()))
	case "test.check":
		return h.check(ctx, args)
	case "test.effect":
		return h.judgeEffect(args)
	case "test.track":
		key, err := service.ReadKey(args)
		if err != nil {
			return nil, err
		}
		var accepted trace.Keys
		accepted.Add(key)
		return json.Marshal(append([]trace.Key{}, accepted.List...))
	case "test.secrets":
		return insertSecrets(args)
	case "test.sql":
		return checkSQL(args)
	case "sql.dialect": // an integration asks for it; fakes behave like SQLite
		return []byte(`{"dialect":"sqlite","fake":true}`), nil
	case "test.sqlite":
		return h.sqlite(ctx, args)
	case "test.clock":
		return h.setClock(args)
	}
	return h.compute(ctx, op, args)
}

// compute runs an operation on blobs, or one of the library.
func (h *TestHost) compute(ctx context.Context, op string, args []byte) ([]byte, error) {
	if h.onBlobs == nil {
		h.onBlobs = service.BlobOperations()
		maps.Copy(h.onBlobs, fileops.Operations(""))
		maps.Copy(h.onBlobs, pgp.FakeOperations())
	}
	if run, ok := h.onBlobs[op]; ok {
		result, err := run(ctx, &service.Call{Blobs: h.Blobs}, args)
		if err != nil {
			return nil, err
		}
		return json.Marshal(result)
	}
	if h.Library[op] == nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeOperation, "%s is not available in tests: add a fake to the test's context", op)
	}
	return h.Library.run(ctx, op, args)
}

// insertSecrets returns an HTTP request as the remote system would receive it.
func insertSecrets(args []byte) ([]byte, error) {
	var a struct {
		Values  map[string]string
		Request json.RawMessage
	}
	if err := service.DecodeArgs("test.secrets", args, &a); err != nil {
		return nil, err
	}
	return secrets.Fake(a.Values).Insert(nil, a.Request)
}

func (h *TestHost) sqlite(ctx context.Context, args []byte) ([]byte, error) {
	var request sql.ScratchRequest
	if err := service.DecodeArgs("test.sqlite", args, &request); err != nil {
		return nil, err
	}
	result, err := h.Databases.Run(ctx, h.Blobs, request)
	if err != nil {
		return nil, err
	}
	return json.Marshal(result)
}

// setClock stops the library's clock at a time, or restarts it if none is given.
func (h *TestHost) setClock(args []byte) ([]byte, error) {
	var a struct{ Now *time.Time }
	if err := service.DecodeArgs("test.clock", args, &a); err != nil {
		return nil, err
	}
	now := time.Now
	if a.Now != nil {
		now = func() time.Time { return *a.Now }
	}
	h.Library = maps.Clone(h.Library)
	maps.Copy(h.Library, library.OpsAt(now))
	return []byte("null"), nil
}

func (h *TestHost) log(args []byte) ([]byte, error) {
	var line struct {
		Level   string
		Message string
		Fields  json.RawMessage
	}
	if err := json.Unmarshal(args, &line); err != nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "log: %v", err)
	}
	if len(h.Lines) < maxTestLog {
		h.Lines = append(h.Lines, strings.TrimSpace(fmt.Sprintf("%s %s %s", line.Level, line.Message, string(line.Fields))))
	}
	return []byte("null"), nil
}

// judgeEffect applies [service.MayHaveEffect] to a faked operation.
func (h *TestHost) judgeEffect(args []byte) ([]byte, error) {
	var a struct {
		Op           string
		Args, Result json.RawMessage
		Error        *service.Error
	}
	if err := service.DecodeArgs("test.effect", args, &a); err != nil {
		return nil, err
	}
	var failure error
	if a.Error != nil {
		failure = a.Error
	}
	if h.workflow != nil {
		h.workflow.NoteOperation(a.Op, a.Args, a.Result, failure)
	}
	return json.Marshal(service.MayHaveEffect(a.Op, a.Args, a.Result, failure))
}

// checkSQL applies the node's checks to the arguments of a faked SQL operation.
func checkSQL(args []byte) ([]byte, error) {
	var a struct {
		Op   string
		Args json.RawMessage
	}
	if err := service.DecodeArgs("test.sql", args, &a); err != nil {
		return nil, err
	}
	if err := sql.Check(a.Op, a.Args); err != nil {
		return nil, err
	}
	return []byte("null"), nil
}

// check validates a service's input or output with a real invoker, and returns the value
// with its defaults.
func (h *TestHost) check(ctx context.Context, args []byte) ([]byte, error) {
	var a struct {
		Service string          `json:"service"`
		Schema  json.RawMessage `json:"schema"`
		Value   json.RawMessage `json:"value"`
		Side    string          `json:"side"` // input or output
	}
	if err := service.DecodeArgs("test.check", args, &a); err != nil {
		return nil, err
	}
	if string(a.Schema) == "null" {
		return a.Value, nil
	}
	spec := service.Spec{Name: a.Service, Input: a.Schema, Floats: h.Floats}
	if a.Side == "output" {
		spec = service.Spec{Name: a.Service, Output: a.Schema}
	}
	p, err := service.Prepare(service.Compiled("test", echo{spec}))
	if err != nil {
		return nil, err
	}
	defer p.Release()
	registry := service.NewRegistry()
	defer registry.Close()
	if err := registry.Switch([]service.Binding{{Name: a.Service, From: p, Settings: service.Settings{ValidateOutput: true}}}); err != nil {
		return nil, err
	}
	host, err := service.NewHost()
	if err != nil {
		return nil, err
	}
	invoker := service.NewInvoker(service.Config{Registry: registry, Host: host, Log: slog.New(slog.DiscardHandler)})
	return invoker.Invoke(ctx, &service.Call{CID: "test-check", Service: a.Service, Channel: "test", Input: a.Value})
}
