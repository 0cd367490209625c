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
	// ErrAway says that Redis cannot be reached now, and that nothing was done.
	ErrAway = errors.New("Redis is unavailable") //nolint:staticcheck // starts with a proper name
	// ErrUnknown says that the answer of Redis was lost: what was asked may have been done.
	ErrUnknown = errors.New("the response from Redis was lost, so the command may or may not have been applied")
)

// rejections are the error codes of a server that cannot run a valid command in its current
// state, each with advice for the operator.
var rejections = map[string]string{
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
	Away:          "another node is taking over",
}

// KeysFrom is how nodes ask each other for keys: with a prefix, after which key, how many.
const KeysFrom = "SIGNALBOX.KEYS"

// Moved asks the holder of the embedded Redis whether all keys have moved to a server.
const Moved = "SIGNALBOX.MOVED"

// Away begins the refusal of a node that does not have the data.
const Away = "AWAY"

// scriptError matches what Redis 6.2 puts before the error of a command in a script.
var scriptError = regexp.MustCompile(`^ERR Error running script \(call to \w+\): (@user_script: ?\d+: )+-?`)

// rejection returns an error with advice if the reply is one of the rejections.
func rejection(reply any) error {
	text, is := reply.(embedded.Error)
	if !is {
		return nil
	}
	message := scriptError.ReplaceAllString(string(text), "")
	code, _, _ := strings.Cut(message, " ")
	advice, known := rejections[code]
	if !known {
		return nil
	}
	return degradedError{fmt.Errorf("%s (%s)", strings.TrimSpace(message), advice)}
}

// rejected returns the first rejection among the replies, and the commands that were not rejected.
func rejected(commands [][]string, replies []any) (ran [][]string, first error) {
	for _, reply := range replies {
		if first = rejection(reply); first != nil {
			break
		}
	}
	if first == nil {
		return commands, nil
	}
	for i, reply := range replies {
		if rejection(reply) == nil {
			ran = append(ran, commands[i])
		}
	}
	return ran, first
}

// lost is the error of a call whose connection broke or whose time ran out. What only reads
// was surely not done in a way that matters.
func lost(commands [][]string, why error) error {
	if onlyReads(commands) {
		return fmt.Errorf("%w: %w", ErrAway, why)
	}
	return fmt.Errorf("%w: %w", ErrUnknown, why)
}

func onlyReads(commands [][]string) bool {
	for _, c := range commands {
		if c[0] == "SCAN" || c[0] == KeysFrom || c[0] == Moved {
			continue
		}
		if effect, err := embedded.EffectOf(c[0], len(c)-2); err != nil || effect != embedded.Reads {
			return false
		}
	}
	return true
}

// plain turns a reply of the client's library into one in the words of embedded.
func plain(reply any) any {
	switch r := reply.(type) {
	case []byte:
		return string(r)
	case redis.Error:
		return embedded.Error(r)
	case []any:
		for i := range r {
			r[i] = plain(r[i])
		}
	}
	return reply
}
