// Package comparison decides from the checksums of an ODB's replicas which of them differ, and gives a node
// access to the comparison and repair of its replica.
//
// It connects odb/replica with the node. It is not a stable API, and can change in any release.
package comparison

import (
	"context"
	"errors"
)

// Replica is the part of a replica that compares and repairs the members of its group.
type Replica interface {
	// Verdict returns what this replica knows from all comparisons so far. It contacts no member.
	Verdict() Verdict
	// Compare compares all replicas and returns the new verdict. label is stored in it. It needs a quorum,
	// and blocks while the members read their data.
	Compare(ctx context.Context, label string) (Verdict, error)
	// Repair replaces the replica of an outvoted member, and returns when that member is in sync again.
	// savedIn is the folder on its host that has its previous files. The member's next verdict needs a
	// call of Compare. The error is a Conflict if the repair is not possible now.
	Repair(ctx context.Context, id string) (savedIn string, err error)
}

type receiverKey struct{}

// WithReceiver returns a context in which opening a replica passes its [Replica] to receive. As with
// net/http/httptrace, the context keeps these operations out of the stable API of odb/replica.
func WithReceiver(ctx context.Context, receive func(Replica)) context.Context {
	return context.WithValue(ctx, receiverKey{}, receive)
}

// Provide passes r to the function of [WithReceiver], if ctx has one.
func Provide(ctx context.Context, r Replica) {
	if receive, ok := ctx.Value(receiverKey{}).(func(Replica)); ok {
		receive(r)
	}
}

type credentialsKey struct{}

// ForCredentials marks reads of cursors that decide about administrative access. An outvoted replica
// forwards them to a member of the majority, as it does reads of accounts and tokens.
func ForCredentials(ctx context.Context) context.Context {
	return context.WithValue(ctx, credentialsKey{}, true)
}

// IsForCredentials reports whether ctx comes from [ForCredentials].
func IsForCredentials(ctx context.Context) bool { return ctx.Value(credentialsKey{}) != nil }

// ErrOutvoted is why an outvoted replica supplies no snapshot, backup or copy of the ODB.
var ErrOutvoted = errors.New(`this node's replica of the ODB differs from the majority's; use another node, or run "signalbox odb repair" for this one`)
