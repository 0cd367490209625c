// Package effect says what each host operation does. Every policy that distinguishes reads from writes asks it:
// ctx.once, retries, read-only tools, trials, rehearsals, overlapping batches and the test kits.
//
// An operation declares its effect where it is defined. node/cmd/declgen collects the declarations in a table, so that
// a policy also knows the effect of an operation that is faked or intercepted.
package effect

import (
	"context"
	"strings"
)

// Effect is one kind of access, combined with any number of properties.
type Effect uint16

// The kinds of access.
const (
	// Computes means that the result depends only on the arguments, the call's data, the clock and definitions.
	Computes Effect = 1 << iota
	// Reads means that it observes stored state or another system.
	Reads
	// Transient means that it changes only the call itself, such as its reply, or fills a cache.
	Transient
	// Writes means that it may change stored state or another system.
	Writes
	// ByRequest means that it reads or writes, depending on the HTTP request in its arguments.
	ByRequest
	// ByStatement means that it reads or writes, depending on the SQL statements in its arguments.
	ByStatement
	// ByCommand means that it reads or writes, depending on the Redis commands in its arguments.
	ByCommand

	// InCluster means that it reaches no other system, not even through a subscriber or a workflow.
	InCluster
	// Secret means that it uses a secret or a private key, which undeployed code must not do.
	Secret
	// Rehearsable means that a rehearsal may send its reads, because they burden no device and lock no account.
	Rehearsable
	// Confined means that the operation itself prevents a read-only call from writing.
	Confined
	// Idempotent means that repeating it has no second effect.
	Idempotent
	// Device means that it writes to a device, which has its own record of outcomes.
	Device
	// Cleanup means that it only undoes or releases something.
	Cleanup
)

// names are those of the constants, in their order.
var names = strings.Fields("Computes Reads Transient Writes ByRequest ByStatement ByCommand InCluster Secret Rehearsable Confined Idempotent Device Cleanup")

// Declarations has the effects of operations by name. The name of a group, such as "kv", stands for those of its
// operations that have no entry.
type Declarations map[string]Effect

// Of returns the effect of an operation. An undeclared operation writes to another system.
func Of(operation string) Effect {
	if e, ok := Declared(operation); ok {
		return e
	}
	return Writes
}

// Declared returns the declaration of an operation or of its group.
func Declared(operation string) (e Effect, ok bool) {
	if e, ok = table[operation]; !ok {
		group, _, _ := strings.Cut(operation, ".")
		e, ok = table[group]
	}
	return e, ok
}

// Is reports whether e has any of the kinds and properties in set.
func (e Effect) Is(set Effect) bool { return e&set != 0 }

// Writes reports whether the operation may write with these arguments. In doubt, it does.
func (e Effect) Writes(args []byte) bool {
	switch {
	case e.Is(ByRequest):
		return !requestReads(args)
	case e.Is(ByStatement):
		return !statementsRead(args)
	case e.Is(ByCommand):
		return !commandsRead(args)
	}
	return !e.Is(Computes | Reads | Transient)
}

// String returns the effect as a Go expression.
func (e Effect) String() string {
	var set []string
	for i, name := range names {
		if e.Is(1 << i) {
			set = append(set, name)
		}
	}
	return strings.Join(set, " | ")
}

type readOnlyKey struct{}

// WithReadOnly marks the context of an operation that must not write. A connector checks the mark if the settings
// of a connection can turn a read into a write.
func WithReadOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, readOnlyKey{}, true)
}

// IsReadOnly reports whether ctx has the mark of [WithReadOnly].
func IsReadOnly(ctx context.Context) bool { return ctx.Value(readOnlyKey{}) != nil }
