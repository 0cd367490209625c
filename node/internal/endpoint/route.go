package endpoint

import (
	"cmp"
	"fmt"
	"net/http"
	"reflect"
	"time"

	"signalbox.internal/node/wire"
)

// Route is an operation with its handler. Its Spec has the defaults filled in.
type Route struct {
	wire.Spec
	Fields []wire.Field // of the input
	Out    reflect.Type // of the JSON response; nil if there is none

	err    error
	before func(*Call) error
	handle func(*Call) (any, error)
}

// Handle returns the route of an operation. The handler runs after the caller was authorized and
// the input was parsed. [Route.Err] reports an invalid declaration.
func Handle[In, Out any](op wire.Op[In, Out], handler func(*Call, In) (Out, error)) Route {
	return newRoute(wire.Spec(op), reflect.TypeFor[In](), reflect.TypeFor[Out](), func(c *Call) (any, error) {
		var in In
		if err := c.bind(reflect.ValueOf(&in).Elem()); err != nil {
			return nil, err
		}
		out, err := handler(c, in)
		ensureItems(reflect.ValueOf(&out).Elem())
		return out, err
	})
}

// newRoute is the part of [Handle] that is not generic, so that the binary has one copy instead of one per operation.
func newRoute(op wire.Spec, in, out reflect.Type, handle func(*Call) (any, error)) Route {
	r := Route{Spec: op, Out: out, handle: handle}
	r.Fields, r.err = wire.Fields(in, op.Path)
	status := http.StatusOK
	switch r.Out {
	case reflect.TypeFor[wire.None]():
		r.Out, status = nil, http.StatusNoContent
	case reflect.TypeFor[wire.Raw]():
		r.Out = nil
	}
	r.Status = cmp.Or(r.Status, status)
	r.MaxBody = cmp.Or(r.MaxBody, wire.SmallBody)
	r.Timeout = cmp.Or(r.Timeout, time.Minute)
	return r
}

// Before returns the route with a check that precedes the parsing of the input. It is for
// rejections that must not depend on the input, such as throttling.
func (r Route) Before(check func(*Call) error) Route {
	r.before = check
	return r
}

// Err reports a mistake in the operation's declaration.
func (r Route) Err() error {
	if r.err != nil {
		return fmt.Errorf("operation %s: %w", r.ID, r.err)
	}
	return nil
}

// Params returns the input's fields in one part of the request.
func (r Route) Params(place wire.Place) (fields []wire.Field) {
	for _, f := range r.Fields {
		if f.Place == place {
			fields = append(fields, f)
		}
	}
	return fields
}

// Run parses the request of an authorized caller and calls the handler.
func (c *Call) Run() (any, error) {
	if err := c.checkQuery(); err != nil {
		return nil, err
	}
	if c.Route.before != nil {
		if err := c.Route.before(c); err != nil {
			return nil, err
		}
	}
	return c.Route.handle(c)
}
