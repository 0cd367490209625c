package connector

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

// Operation is something that services do with a connection. Its arguments are one
// JSON object; from their Go type come the checks, the method in the SDKs and its
// stand-in in the test kits.
type Operation struct {
	Effect effect.Effect
	Help   string       // one sentence for those who write services
	Args   reflect.Type // a struct that embeds [On]; its fields have json and help tags
	Result reflect.Type // what encodes to the answer

	// Passive means that the operation can succeed without contacting the remote system, so
	// its success does not mark the connection as up.
	Passive bool

	// Decode reads the arguments strictly. What it refuses never reaches a connection, and
	// is not counted as a call of one.
	Decode func(args json.RawMessage) (Arguments, error)

	// Run does it, with a link of its connector and arguments that it has decoded.
	Run func(ctx context.Context, link Link, c *service.Call, args Arguments) (any, error)
}

// Arguments are the decoded arguments of an operation.
type Arguments interface {
	// Target is the name of the connection.
	Target() string
}

// Described is implemented by arguments that can say what their operation addresses, such as a file or a topic.
type Described interface {
	// Describe returns a short text for the operation's span. It must contain no credentials or message content.
	Describe(link Link) string
}

// Continued is implemented by arguments that can name a session; see [Host.Retain].
type Continued interface {
	// Session returns the session's ID, or "" if the arguments name none.
	Session() string
}

// Reader is implemented by pointers to arguments in which there is more to read than their
// Go type says, such as parameters of any type. Decode calls Read; its error is one of
// [WrongArgs].
type Reader interface {
	Read(operation string) error
}

// Quick is implemented by pointers to arguments that read the everyday form of their JSON
// faster than encoding/json does. ReadQuick says false, and may leave anything behind, when
// the arguments must be read the usual way, which also tells what is wrong with them.
type Quick interface {
	ReadQuick(raw json.RawMessage) bool
}

// On names the connection of an operation. Every struct of arguments embeds it.
type On struct {
	Connection string `json:"connection" help:"Name of the outgoing connection."`
}

// Target implements [Arguments].
func (o On) Target() string { return o.Connection }

// Do makes the operation called name, run by a function of the link. L is the
// connector's type of link, or an interface that several have. Errors are
// [*service.Error]s, or [Seen] when they tell how the far side is.
func Do[L any, A Arguments, R any](name string, does effect.Effect, help string, run func(ctx context.Context, link L, c *service.Call, args *A) (R, error)) Operation {
	return Operation{
		Effect: does, Help: help, Args: reflect.TypeFor[A](), Result: reflect.TypeFor[R](),
		Decode: func(raw json.RawMessage) (Arguments, error) {
			args := new(A)
			if q, ok := any(args).(Quick); !ok || !q.ReadQuick(raw) {
				args = new(A)
				if err := service.DecodeArgs(name, raw, args); err != nil {
					return nil, err
				}
			}
			if (*args).Target() == "" {
				return nil, WrongArgs(name, "", errors.New("connection is required"))
			}
			if r, ok := any(args).(Reader); ok {
				if err := r.Read(name); err != nil {
					return nil, err
				}
			}
			return any(args).(Arguments), nil //nolint:errcheck // *A has the methods of A
		},
		Run: func(ctx context.Context, link Link, c *service.Call, args Arguments) (any, error) {
			far, fits := link.(L)
			given, decoded := any(args).(*A)
			if !fits || !decoded {
				return nil, fmt.Errorf("run %s: unexpected link type %T or argument type %T", name, link, args)
			}
			return run(ctx, far, c, given)
		},
	}
}

// WrongArgs is the error of arguments that can never work.
func WrongArgs(operation, connection string, err error) *service.Error {
	e := service.Errorf(http.StatusInternalServerError, service.CodeArguments, "invalid arguments for %s: %v", operation, err)
	e.Details = map[string]any{"connection": connection}
	return e
}

// ReadOnly is the error of a write to a connection on which the named setting is off.
func ReadOnly(operation, connection, setting string) *service.Error {
	e := WrongArgs(operation, connection, fmt.Errorf("the connection is read-only; set %s=true to allow writes", setting))
	e.Diagnosis = base.NewCause(base.CauseConnectionReadOnly)
	return e
}
