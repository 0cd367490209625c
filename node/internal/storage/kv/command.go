package kv

import (
	"fmt"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

// Command is a command of Redis on one key, so that all work on a Redis Cluster; the key is
// without the cluster's own prefix. An argument is a string, []byte, a number or a bool,
// which is 1 or 0.
type Command struct {
	Name, Key string
	Args      []any
}

// Error is Redis' refusal of one command. It begins with a word in capitals that tells its
// kind, such as ERR, WRONGTYPE or OOM. The command was not done.
type Error = embedded.Error

// words returns what goes to a server: the name in capitals, the key, the arguments.
func (c Command) words() ([]string, error) {
	words := append(make([]string, 0, 2+len(c.Args)), strings.ToUpper(c.Name), c.Key)
	for i, arg := range c.Args {
		text, err := argument(arg)
		if err != nil {
			return nil, fmt.Errorf("argument %d of %s: %w", i+1, c.Name, err)
		}
		words = append(words, text)
	}
	if _, err := embedded.EffectOf(words[0], len(c.Args)); err != nil {
		return nil, err
	}
	return words, nil
}

func argument(arg any) (string, error) {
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
