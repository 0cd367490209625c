package service

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/effect"
)

// maxHostArgs is the largest argument of a host operation, in bytes.
const maxHostArgs = 16 << 20

// Operation does one thing for a service: args is one JSON object, the result
// is anything that encodes to JSON (json.RawMessage is passed on as it is). It
// keeps to ctx and returns an [*Error] for what the service should know.
type Operation func(ctx context.Context, c *Call, args json.RawMessage) (any, error)

// Host is the table of operations that services may use. It is complete when
// the node starts and never changes.
type Host struct {
	ops        map[string]Operation
	extensions []any
}

// NewHost joins groups of operations; two of one name are an error. The
// operations of node/library and those of the invoker are always there.
func NewHost(groups ...map[string]Operation) (*Host, error) {
	h := &Host{ops: map[string]Operation{}}
	for name, op := range library.Ops() {
		h.ops[name] = func(ctx context.Context, _ *Call, args json.RawMessage) (any, error) {
			result, err := op(ctx, args)
			return result, libraryError(err)
		}
	}
	for _, group := range append([]map[string]Operation{builtinOps(), BlobOperations()}, groups...) {
		for name, op := range group {
			if _, taken := h.ops[name]; taken {
				return nil, fmt.Errorf("register host operation %s: the name is already registered", name)
			}
			h.ops[name] = op
		}
	}
	return h, nil
}

// Restricted returns a host whose operations fail with the error that deny returns for their name, if any.
func (h *Host) Restricted(deny func(name string) error) *Host {
	out := &Host{ops: maps.Clone(h.ops), extensions: h.extensions}
	for name := range h.ops {
		if err := deny(name); err != nil {
			out.ops[name] = func(context.Context, *Call, json.RawMessage) (any, error) { return nil, err }
		}
	}
	return out
}

// With returns a host that also has an extension: a typed facility for code that is compiled into the node. As with
// operations, the host of a trial has its own or none. See [Call.Extension].
func (h *Host) With(extension any) *Host {
	return &Host{ops: h.ops, extensions: append([]any{extension}, h.extensions...)}
}

// Extension returns the extension of type T that was last added to the call's host.
func (c *Call) Extension[T any]() (found T, ok bool) {
	for _, extension := range c.inv.host.extensions {
		if found, ok = extension.(T); ok {
			break
		}
	}
	return found, ok
}

// Names returns the names of all operations, sorted.
func (h *Host) Names() []string { return slices.Sorted(maps.Keys(h.ops)) }

func (h *Host) run(ctx context.Context, c *Call, name string, args []byte) (result []byte, err error) {
	op, ok := h.ops[name]
	if !ok {
		return nil, Errorf(http.StatusInternalServerError, CodeOperation, "unknown host operation %q", name)
	}
	if len(args) > maxHostArgs {
		return nil, Errorf(http.StatusInternalServerError, CodeTooLarge, "the arguments of %s are %d bytes; the limit is %d", name, len(args), maxHostArgs)
	}
	if err := ctx.Err(); err != nil {
		return nil, AsError(err)
	}
	if err := checkStorable(name, args); err != nil {
		return nil, err
	}
	does := effect.Of(name)
	if c.Agent().ReadOnly {
		if !permitsReadOnly(does, args) {
			return nil, ReadOnlyError(name)
		}
		ctx = effect.WithReadOnly(ctx)
	}
	if err := c.checkGuard(does); err != nil {
		return nil, err
	}
	if c.effects.Load() != nil && !does.Is(effect.Computes) {
		end := c.beginEffect(name, args)
		defer func() { c.endOperation(end, name, args, result, err) }()
	}
	defer func() {
		if p := recover(); p != nil {
			err = &Error{Code: CodeInternal, Status: http.StatusInternalServerError, Message: "the operation " + name + " failed", Cause: fmt.Errorf("panic in host operation %s: %v", name, p)}
		}
	}()
	value, err := op(ctx, c, args)
	if err != nil {
		c.noteTopicOutage(AsError(err))
		return nil, AsError(err)
	}
	if raw, ok := value.(json.RawMessage); ok {
		return raw, nil
	}
	result, err = json.Marshal(value)
	if err != nil {
		return nil, AsError(fmt.Errorf("encode result of %s: %w", name, err))
	}
	return result, nil
}
