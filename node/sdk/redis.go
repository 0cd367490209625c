package sdk

import (
	"encoding/base64"
	"encoding/json"
	"unicode/utf8"
)

// RedisPipeline is several commands for one round trip.
type RedisPipeline struct {
	Commands [][]any // each a name and its arguments
	Atomic   bool    // run them with MULTI and EXEC
	Binary   bool    // return all stored values as []byte
}

// RedisDo runs one command on an outgoing Redis connection. Arguments are strings, numbers or
// []byte. The reply is nil, an int64, a string, a []byte if it is not UTF-8, or a []any of these.
// An integer beyond ±2^53 is a string.
func (c *Ctx) RedisDo(connection, command string, args ...any) (any, error) {
	var reply any
	err := c.Host("redis.command", map[string]any{"connection": connection, "command": command, "args": taggedValues(args)}, &reply)
	return plainReply(reply), err
}

// RedisPipeline runs commands and returns a reply for each, as [Ctx.RedisDo] does. If one fails,
// the details of the error have its index.
func (c *Ctx) RedisPipeline(connection string, p RedisPipeline) ([]any, error) {
	commands := make([][]any, len(p.Commands))
	for i, command := range p.Commands {
		commands[i] = taggedValues(command)
	}
	var replies []any
	err := c.Host("redis.pipeline", map[string]any{"connection": connection, "commands": commands, "atomic": p.Atomic, "binary": p.Binary}, &replies)
	for i, reply := range replies {
		replies[i] = plainReply(reply)
	}
	return replies, err
}

// taggedValue marks binary data, which JSON would turn into ordinary text.
func taggedValue(v any) any {
	if text, ok := v.(string); ok && !utf8.ValidString(text) {
		v = []byte(text)
	}
	if data, ok := v.([]byte); ok {
		return map[string]string{"base64": base64.StdEncoding.EncodeToString(data)}
	}
	return v
}

func taggedValues(values []any) []any {
	tagged := make([]any, len(values))
	for i, v := range values {
		tagged[i] = taggedValue(v)
	}
	return tagged
}

func plainReply(reply any) any {
	switch v := reply.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
	case map[string]any:
		text, _ := v["base64"].(string)
		if data, err := base64.StdEncoding.DecodeString(text); err == nil {
			return data
		}
	case []any:
		for i, element := range v {
			v[i] = plainReply(element)
		}
	}
	return reply
}
