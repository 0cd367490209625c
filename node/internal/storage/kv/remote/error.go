package remote

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/gomodule/redigo/redis"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

var (
	// ErrUnavailable means that Redis is unreachable and the call had no effect.
	ErrUnavailable = errors.New("Redis is unavailable") //nolint:staticcheck // starts with a proper name
	// ErrUnknown means that the response was lost, so the call may have been applied.
	ErrUnknown = errors.New("the response from Redis was lost, so the command may or may not have been applied")
	// ErrNotPrimary means that a node rejected a command because it is not the primary of the embedded Redis
	// ([CodeNotPrimary]).
	ErrNotPrimary = errors.New("another node is taking over")
)

// rejectionAdvice maps Redis error codes to advice for the operator. Each code means that the
// command is valid, but the server cannot run it in its current state.
var rejectionAdvice = map[string]string{
	"READONLY":    "it is a replica; use the address of the master, or type=sentinel",
	"MASTERDOWN":  "it is a replica; use the address of the master, or type=sentinel",
	"NOREPLICAS":  "too few of its replicas are in sync for min-replicas-to-write",
	"MOVED":       "it is a node of a Redis Cluster; set type=cluster",
	"ASK":         "it is a node of a Redis Cluster; set type=cluster",
	"CLUSTERDOWN": "check the Redis Cluster with CLUSTER INFO",
	"NOAUTH":      "set user and password",
	"NOPERM":      "grant the user the missing ACL permission",
	"MISCONF":     "check the server's disk",
	"LOADING":     "it is starting",
	"BUSY":        "a script of another client is blocking it",
	"TRYAGAIN":    "its keys are being resharded",
}

// CmdKeys is the internal command that lists the keys of another node's embedded Redis. Its
// arguments are a prefix, the key to continue after, and a limit.
const CmdKeys = "SIGNALBOX.KEYS"

// CmdMoved is the internal command that asks the primary of the embedded Redis whether all
// its keys have been moved to an external server.
const CmdMoved = "SIGNALBOX.MOVED"

// CodeNotPrimary is the error code in the reply of a node that is not the primary of the
// embedded Redis.
const CodeNotPrimary = "AWAY"

// scriptErrorPrefix matches the text that Redis 6.2 prepends to the error of a command that a
// script ran.
var scriptErrorPrefix = regexp.MustCompile(`^ERR Error running script \(call to \w+\): (@user_script: ?\d+: )+-?`)

// rejectionError returns an error with advice for the operator if reply has one of the error codes
// in [rejectionAdvice], or [CodeNotPrimary]. Otherwise it returns nil.
func rejectionError(reply any) error {
	text, ok := reply.(embedded.Error)
	if !ok {
		return nil
	}
	message := scriptErrorPrefix.ReplaceAllString(string(text), "")
	code, _, _ := strings.Cut(message, " ")
	if code == CodeNotPrimary {
		return degradedError{fmt.Errorf("%s (%w)", message, ErrNotPrimary)}
	}
	advice, known := rejectionAdvice[code]
	if !known {
		return nil
	}
	return degradedError{fmt.Errorf("%s (%s)", strings.TrimSpace(message), advice)}
}

// firstRejection returns the first [rejectionError] among the replies, or nil. executed are the commands
// that the server did not reject.
func firstRejection(commands [][]string, replies []any) (executed [][]string, rejection error) {
	for _, reply := range replies {
		if rejection = rejectionError(reply); rejection != nil {
			break
		}
	}
	if rejection == nil {
		return commands, nil
	}
	for i, reply := range replies {
		if rejectionError(reply) == nil {
			executed = append(executed, commands[i])
		}
	}
	return executed, rejection
}

// lostReplyError returns the error for a call that timed out or lost its connection. It wraps
// [ErrUnknown] if commands include a write, and otherwise [ErrUnavailable], because reads have no
// effect.
func lostReplyError(commands [][]string, cause error) error {
	if onlyReads(commands) {
		return fmt.Errorf("%w: %w", ErrUnavailable, cause)
	}
	return fmt.Errorf("%w: %w", ErrUnknown, cause)
}

// onlyReads reports whether all commands are known to be read-only.
func onlyReads(commands [][]string) bool {
	for _, c := range commands {
		if c[0] == "SCAN" || c[0] == CmdKeys || c[0] == CmdMoved {
			continue
		}
		if effect, err := embedded.EffectOf(c[0], len(c)-2); err != nil || effect != embedded.Reads {
			return false
		}
	}
	return true
}

// convertReply converts a redigo reply to the types of package embedded.
func convertReply(reply any) any {
	switch r := reply.(type) {
	case []byte:
		return string(r)
	case redis.Error:
		return embedded.Error(r)
	case []any:
		for i := range r {
			r[i] = convertReply(r[i])
		}
	}
	return reply
}
