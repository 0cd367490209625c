package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/sqldb"
)

// newestFormat is the newest command format version that this release supports; a replica stops at
// a command with a newer format. Each command is logged with the format that introduced it, so
// older releases can still apply the commands that they know.
const newestFormat = 8

// messageCommandSet holds the commands for stored messages, by name. They need at least command format 2.
var messageCommandSet = messageCommands()

// formatOf returns the format version that introduced the named command.
func formatOf(name string) int {
	switch {
	case name == publishDigestsCommand, name == freeDecidedCommand:
		return 8
	case name == changeWorkflowsCommand, name == pruneWorkflowsCommand, name == pauseWorkflowsCommand:
		return 7
	case name == importIDsCommand:
		return 6
	case name == stepTimeCommand, name == changeOncesCommand:
		return 5
	case name == journaledCommand:
		return 4
	case name == moveMessagesCommand:
		return 3
	case messageCommandSet[name] != nil:
		return 2
	}
	return 1
}

// command is one entry of the Raft log: a named write to the ODB with all its inputs.
type command struct {
	Format int       // the format version that introduced the command
	ID     string    // of the request; generated IDs derive from it
	Name   string    // a key of allCommands
	At     time.Time // the leader's time when it proposed the command
	Args   []byte
}

// outcome is the encoded result of a replicated command, or its error.
type outcome struct {
	Result []byte
	Fault  *fault // nil on success
}

// encode serializes the outcome with gob. On success it omits the error field, and thus gob's
// description of that field's type, to save space.
func (o outcome) encode() []byte {
	if o.Fault == nil {
		return encode(struct{ Result []byte }{o.Result})
	}
	return encode(o)
}

// fault is the serialized form of an [odb.Error], as replicas send it to each other.
type fault struct {
	Kind    odb.ErrorKind
	Op, Key string
	Faults  odb.Faults // validation errors
	Cause   string     // empty if there are only validation errors

	Diagnosis *message.Cause // of Cause

	Moved  *odb.Moved // set if the cause has one of these types
	Frozen *odb.Frozen
}

// encodeError converts an error to its wire form. It returns nil for a nil error.
func encodeError(err error) *fault {
	if err == nil {
		return nil
	}
	moved, _ := errors.AsType[*odb.Moved](err)
	frozen, _ := errors.AsType[*odb.Frozen](err)
	e, ok := errors.AsType[*odb.Error](err)
	if ok && (moved != nil || frozen != nil) {
		return &fault{Kind: e.Kind, Op: e.Op, Key: e.Key, Moved: moved, Frozen: frozen}
	}
	if !ok || e.Error() != err.Error() { // preserve the wrapping text
		return &fault{Kind: odb.KindOf(err), Cause: err.Error(), Diagnosis: message.CauseOf(err)}
	}
	f := &fault{Kind: e.Kind, Op: e.Op, Key: e.Key, Faults: e.Faults}
	if e.Err != nil {
		f.Cause, f.Diagnosis = e.Err.Error(), message.CauseOf(e.Err)
	}
	return f
}

// err converts a serialized error back to an [odb.Error]. It returns nil if f is nil.
func (f *fault) err() error {
	if f == nil {
		return nil
	}
	e := &odb.Error{Kind: f.Kind, Op: f.Op, Key: f.Key, Faults: f.Faults}
	switch {
	case f.Moved != nil:
		e.Err = f.Moved
	case f.Frozen != nil:
		e.Err = f.Frozen
	case f.Cause != "":
		e.Err = &message.Notice{Text: f.Cause, Cause: f.Diagnosis}
	}
	return e
}

// commandFunc applies one kind of command to a replica's database, given the command's encoded
// arguments.
type commandFunc func(ctx context.Context, db *sqldb.DB, args []byte) outcome

// commandWithResult adapts a typed function to a commandFunc. The argument type A must have only
// exported fields.
func commandWithResult[A, R any](do func(ctx context.Context, db *sqldb.DB, args A) (R, error)) commandFunc {
	return func(ctx context.Context, db *sqldb.DB, data []byte) outcome {
		var args A
		if err := decode(data, &args); err != nil {
			return outcome{Fault: encodeError(err)}
		}
		result, err := do(ctx, db, args)
		return outcome{Result: encode(&result), Fault: encodeError(err)}
	}
}

// done is the result of a command that only succeeds or fails. It has a field because gob cannot encode an empty
// struct. Only the command that deletes a dead letter uses Done, to report whether the letter existed.
type done struct{ Done bool }

// commandWithoutResult adapts a typed function that returns only an error to a commandFunc.
func commandWithoutResult[A any](do func(ctx context.Context, db *sqldb.DB, args A) error) commandFunc {
	return commandWithResult(func(ctx context.Context, db *sqldb.DB, args A) (done, error) { return done{}, do(ctx, db, args) })
}

// errNewerFormat reports a command that this release does not support.
var errNewerFormat = errors.New("the log contains a command from a newer version; upgrade this node")

// decodeEntry converts the log entry at index to a database operation that applies its command. It
// returns errNewerFormat for a command that is not in commands or whose format is above maxFormat.
func decodeEntry(commands map[string]commandFunc, maxFormat int, index uint64, data []byte) (sqldb.Operation, error) {
	var c command
	if err := decode(data, &c); err != nil {
		return sqldb.Operation{}, fmt.Errorf("entry %d: %w (%w)", index, errNewerFormat, err)
	}
	do := commands[c.Name]
	if do == nil || c.Format > maxFormat {
		return sqldb.Operation{}, fmt.Errorf("entry %d (%.40q, format %d): %w", index, c.Name, c.Format, errNewerFormat)
	}
	return sqldb.Operation{Position: index, ID: c.ID, At: c.At, Do: func(ctx context.Context, db *sqldb.DB) []byte {
		return do(ctx, db, c.Args).encode()
	}}, nil
}
