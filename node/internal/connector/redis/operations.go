package redis

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	redigo "github.com/gomodule/redigo/redis"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// maxPipeline is the number of commands in the longest pipeline.
const maxPipeline = 10_000

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		"redis.command":  connector.Do("redis.command", effect.ByCommand, "Runs one command and returns its reply.", runCommand),
		"redis.pipeline": connector.Do("redis.pipeline", effect.ByCommand, "Sends several commands in one round trip and returns their replies.", runPipeline),
	}
}

// command is a name and its arguments.
type command []connector.Value

func (c command) name() string { return keyword(c[0]) }

type commandArgs struct {
	connector.On
	Command string            `json:"command" help:"Name of the command, such as GET." required:"true"`
	Args    []connector.Value `json:"args" help:"Its arguments, including a subcommand."`
	Binary  bool              `json:"binary" help:"Return all stored values as binary data. By default, only those that are not UTF-8 are."`
}

// Read implements [connector.Reader].
func (a *commandArgs) Read(operation string) error {
	if a.Command == "" {
		return connector.WrongArgs(operation, a.Connection, errors.New("command is required"))
	}
	return nil
}

type pipelineArgs struct {
	connector.On
	Commands [][]connector.Value `json:"commands" help:"At most 10,000 commands, each a list of its name and arguments." required:"true"`
	Atomic   bool                `json:"atomic" help:"Run them with MULTI and EXEC, so that no other client's command runs between them."`
	Binary   bool                `json:"binary" help:"Return all stored values as binary data. By default, only those that are not UTF-8 are."`
}

// Read implements [connector.Reader].
func (a *pipelineArgs) Read(operation string) error {
	if len(a.Commands) > maxPipeline {
		return connector.WrongArgs(operation, a.Connection, fmt.Errorf("there are %d commands, but at most %d are allowed; split the pipeline", len(a.Commands), maxPipeline))
	}
	if i := slices.IndexFunc(a.Commands, func(c []connector.Value) bool { return len(c) == 0 }); i >= 0 {
		return connector.WrongArgs(operation, a.Connection, fmt.Errorf("command %d is empty", i+1))
	}
	return nil
}

func runCommand(ctx context.Context, l *link, call *service.Call, a *commandArgs) (connector.Tagged, error) {
	c := append(command{connector.Value(a.Command)}, a.Args...)
	replies, err := l.run(ctx, call, [][]connector.Value{c}, false)
	if err != nil {
		return nil, err
	}
	if failure, failed := replies[0].(redigo.Error); failed {
		return nil, l.rejected(c.name(), failure, "", nil)
	}
	return appendReply(nil, replies[0], a.Binary), nil
}

func runPipeline(ctx context.Context, l *link, call *service.Call, a *pipelineArgs) ([]connector.Tagged, error) {
	replies, err := l.run(ctx, call, a.Commands, a.Atomic)
	if err != nil {
		return nil, err
	}
	outcome := "; the other commands were executed"
	if a.Atomic {
		if executed, ok := replies[len(replies)-1].([]any); ok && len(executed) == len(a.Commands) {
			replies = executed
		} else {
			replies, outcome = replies[1:], "; no command was executed"
		}
	}
	for i, reply := range replies {
		failure, failed := reply.(redigo.Error)
		switch {
		case failed && i < len(a.Commands):
			return nil, l.rejected(fmt.Sprintf("command %d (%s)", i+1, command(a.Commands[i]).name()), failure, outcome, &i)
		case failed:
			return nil, l.rejected("EXEC", failure, outcome, nil)
		case i == len(a.Commands):
			return nil, connector.Rejected(l.host.Name(), errors.New("the server did not execute the transaction"))
		}
	}
	results := make([]connector.Tagged, len(replies))
	for i, reply := range replies {
		results[i] = appendReply(nil, reply, a.Binary)
	}
	return results, nil
}

// run sends commands and returns their replies, of which some may be errors. With atomic, the
// replies to MULTI and EXEC surround them.
func (l *link) run(ctx context.Context, call *service.Call, commands [][]connector.Value, atomic bool) (replies []any, err error) {
	writes := false
	for _, c := range commands {
		reads, err := l.allowed.check(c)
		if err != nil {
			e := service.Errorf(http.StatusInternalServerError, service.CodeArguments, "%s: %v", l.host.Name(), err)
			e.Details = map[string]any{"connection": l.host.Name(), "sent": false}
			return nil, e
		}
		writes = writes || !reads
	}
	err = l.pool.Transfer(ctx, func(c *conn, timeout *progress.Timeout) (clean bool, err error) {
		timeout.Observe(progress.NewProbe(c.socket, progress.Unlimited))
		c.limit.left = int64(l.spec.Redis.MaxReply)
		if atomic { // If MULTI is denied, the commands must not be sent: they would run one by one.
			reply, err := c.client.Do("MULTI")
			if failure, denied := errors.AsType[redigo.Error](err); denied {
				return true, l.rejected("MULTI", failure, "; no command was executed", nil)
			} else if err != nil {
				return false, err
			}
			replies, commands = []any{reply}, append(slices.Clip(commands), command{connector.Value("EXEC")})
		}
		if writes {
			call.NoteEffect()
		}
		received, err := c.exchange(commands)
		if errors.Is(err, errTooLarge) {
			return false, l.tooLarge()
		}
		replies = append(replies, received...)
		// After an error, the connection may lead to a demoted primary or be inside a transaction.
		return err == nil && !slices.ContainsFunc(replies, func(reply any) bool {
			failure, failed := reply.(redigo.Error)
			return failed && (atomic || unavailable(failure))
		}), err
	})
	return replies, err
}

// exchange sends commands and reads one reply for each. Errors have no credentials.
func (c *conn) exchange(commands [][]connector.Value) ([]any, error) {
	for _, words := range commands {
		args := make([]any, len(words)-1)
		for i, word := range words[1:] {
			args[i] = []byte(word)
		}
		if err := c.client.Send(string(words[0]), args...); err != nil {
			return nil, err
		}
	}
	all, err := c.client.Do("")
	replies, _ := all.([]any)
	for i, reply := range replies {
		if failure, failed := reply.(redigo.Error); failed {
			replies[i] = redigo.Error(c.hidden.Clean(string(failure)))
		}
	}
	return replies, err
}

func (l *link) tooLarge() error {
	e := service.Errorf(http.StatusInternalServerError, service.CodeTooLarge,
		"%s: the command was executed, but its reply exceeds redis.max_reply (%s) or %d levels; read the data in parts, for example with HSCAN or LRANGE",
		l.host.Name(), l.spec.Redis.MaxReply, maxDepth)
	e.Details = map[string]any{"connection": l.host.Name(), "sent": true}
	return &connector.Seen{Err: e}
}

func prefixOf(failure redigo.Error) string {
	prefix, _, _ := strings.Cut(string(failure), " ")
	return prefix
}

// unavailable reports whether an error describes the state of the server instead of the command.
func unavailable(failure redigo.Error) bool {
	return slices.Contains([]string{"LOADING", "BUSY", "MASTERDOWN", "READONLY", "CLUSTERDOWN", "NOAUTH", "MISCONF", "NOREPLICAS"}, prefixOf(failure))
}

// rejected converts an error reply. index is that of the command in its pipeline.
func (l *link) rejected(what string, failure redigo.Error, outcome string, index *int) error {
	prefix := prefixOf(failure)
	if prefix == "MOVED" || prefix == "ASK" {
		outcome += "; Redis Cluster is not supported, so connect to a standalone server or a cluster proxy"
	}
	seen := connector.Rejected(l.host.Name(), fmt.Errorf("%s failed: %s%s", what, connector.Redactor(nil).Clean(string(failure)), outcome))
	seen.Down = unavailable(failure)
	if details, ok := seen.Err.Details.(map[string]any); ok {
		details["prefix"] = prefix
		if index != nil {
			details["index"] = *index
		}
	}
	return seen
}

// maxExact is the largest integer that every JSON parser represents exactly.
const maxExact = 1<<53 - 1

// appendReply writes a reply as JSON. An error inside an array, which only scripts produce,
// becomes its text.
func appendReply(b []byte, reply any, binary bool) []byte {
	switch v := reply.(type) {
	case string:
		return ordered.AppendText(b, strings.ToValidUTF8(v, "\uFFFD"))
	case redigo.Error:
		return appendReply(b, string(v), binary)
	case int64:
		if v > maxExact || v < -maxExact {
			return ordered.AppendText(b, strconv.FormatInt(v, 10))
		}
		return strconv.AppendInt(b, v, 10)
	case []byte:
		if !binary && utf8.Valid(v) {
			return ordered.AppendText(b, string(v))
		}
		return append(base64.StdEncoding.AppendEncode(append(b, `{"base64":"`...), v), `"}`...)
	case []any:
		b = append(b, '[')
		for i, element := range v {
			if i > 0 {
				b = append(b, ',')
			}
			b = appendReply(b, element, binary)
		}
		return append(b, ']')
	}
	return append(b, "null"...)
}

// Describe implements [connector.Described].
func (a *commandArgs) Describe(connector.Link) string { return a.Command }
