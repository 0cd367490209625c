package kv

import (
	"fmt"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

// Command is a Redis command on a single key, so it also works on a Redis Cluster. Key is given without the
// Signalbox cluster's key prefix. Each argument is a string, a []byte, a number or a bool (sent as 1 or 0).
type Command struct {
	Name, Key string
	Args      []any
}

// Error is a Redis error reply, which means that the command was not executed. It starts with an
// uppercase code such as ERR, WRONGTYPE or OOM.
type Error = embedded.Error

// argv returns the command as it is sent: the uppercase name, the key and the arguments.
func (c Command) argv() ([]string, error) {
	argv := append(make([]string, 0, 2+len(c.Args)), strings.ToUpper(c.Name), c.Key)
	for i, arg := range c.Args {
		text, err := formatArg(arg)
		if err != nil {
			return nil, fmt.Errorf("argument %d of %s: %w", i+1, c.Name, err)
		}
		argv = append(argv, text)
	}
	if _, err := embedded.EffectOf(argv[0], len(c.Args)); err != nil {
		return nil, err
	}
	return argv, nil
}

// formatArg converts a command argument to the string that is sent to Redis.
func formatArg(arg any) (string, error) {
	switch a := arg.(type) {
	case string:
		return a, nil
	case []byte:
		return string(a), nil
	case int:
		return strconv.Itoa(a), nil
	case int64:
		return strconv.FormatInt(a, 10), nil
	case float64:
		return strconv.FormatFloat(a, 'g', -1, 64), nil
	case bool:
		if a {
			return "1", nil
		}
		return "0", nil
	}
	return "", fmt.Errorf("cannot send a %T to Redis; use a string, []byte, int, int64, float64 or bool", arg)
}
