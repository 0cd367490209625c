package sdktest

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// Redis returns fakes of the Redis operations. respond is called for each command, also in a
// pipeline, with its name and arguments. It returns nil, an integer, a string, a []byte or a
// []any of these.
func Redis(respond func(connection string, command []string) (reply any, err error)) Fakes {
	run := func(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
		var args struct {
			Connection, Command string
			Args                []connector.Value
			Commands            [][]connector.Value
		}
		if err := json.Unmarshal(raw, &args); err != nil {
			return nil, err
		}
		if args.Command != "" {
			args.Commands = [][]connector.Value{append([]connector.Value{connector.Value(args.Command)}, args.Args...)}
		}
		replies := make([]any, len(args.Commands))
		for i, command := range args.Commands {
			words := make([]string, len(command))
			for j, word := range command {
				words[j] = string(word)
			}
			reply, err := respond(args.Connection, words)
			if err != nil {
				return nil, err
			}
			replies[i] = taggedReply(reply)
		}
		if args.Command != "" {
			return replies[0], nil
		}
		return replies, nil
	}
	return Fakes{"redis.command": run, "redis.pipeline": run}
}

func taggedReply(reply any) any {
	switch v := reply.(type) {
	case []byte:
		return map[string][]byte{"base64": v}
	case []any:
		elements := make([]any, len(v))
		for i, element := range v {
			elements[i] = taggedReply(element)
		}
		return elements
	}
	return reply
}
