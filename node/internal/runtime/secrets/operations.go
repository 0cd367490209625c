package secrets

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

// The error codes of this package.
const (
	CodeNotFound    = "secret.not_found"
	CodeDenied      = "secret.denied"
	CodeUnavailable = "secret.unavailable"
)

// Lookup returns the value of a secret for a call. reveal is set if the code itself receives it.
type Lookup func(c *service.Call, name string, reveal bool) (string, error)

// Withhold is the [Lookup] of trials. It also denies deployed services that a trial calls, because
// a trial's results are not masked.
func Withhold(_ *service.Call, name string, _ bool) (string, error) {
	return "", service.Errorf(http.StatusInternalServerError, CodeDenied, "the secret %.100q is not available in a trial; deploy the package, or use a fake in a test", name)
}

// Effects declares what the operations on secrets do.
var Effects = effect.Declarations{
	"secret": effect.Computes | effect.InCluster | effect.Secret,
}

// Operations returns the operations secret.*.
func (l Lookup) Operations() map[string]service.Operation {
	return map[string]service.Operation{"secret.get": l.get, "secret.hmac": l.withKey("hmac"), "secret.verify": l.withKey("hmac.verify")}
}

// Inserting returns a copy of ops whose http.request accepts the argument "secrets".
func (l Lookup) Inserting(ops map[string]service.Operation) map[string]service.Operation {
	send, ok := ops[opRequest]
	if !ok {
		return ops
	}
	ops = maps.Clone(ops)
	ops[opRequest] = func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
		args, err := l.Insert(c, args)
		if err != nil {
			return nil, err
		}
		return send(ctx, c, args)
	}
	return ops
}

func (l Lookup) get(_ context.Context, c *service.Call, args json.RawMessage) (any, error) {
	var a struct {
		Name string `json:"name"`
	}
	if err := service.DecodeArgs("secret.get", args, &a); err != nil {
		return nil, err
	}
	return l(c, a.Name, true)
}

// withKey returns a library operation whose argument "key" is replaced by "secret", a name.
func (l Lookup) withKey(op string) service.Operation {
	return func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
		var fields map[string]json.RawMessage
		var name string
		if json.Unmarshal(args, &fields) != nil || json.Unmarshal(fields["secret"], &name) != nil {
			return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "%s: secret must be the name of a secret", op)
		}
		value, err := l(c, name, false)
		if err != nil {
			return nil, err
		}
		delete(fields, "secret")
		fields["key"] = quote(value)
		result, err := c.Host(ctx, op, encodeObject(fields))
		return json.RawMessage(result), err
	}
}

// Fake returns the [Lookup] of a test, in which every package can read the given values.
func Fake(values map[string]string) Lookup {
	return func(_ *service.Call, name string, _ bool) (string, error) {
		if value, ok := values[name]; ok {
			return value, nil
		}
		return "", service.Errorf(http.StatusInternalServerError, CodeNotFound, "secret %.100q not found; add it to the test's secrets", name)
	}
}
