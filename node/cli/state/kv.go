package state

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/stateapi"
)

func newKV(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "kv", Short: "Read and modify the key/value store",
		Long: `Manages the key/value store that services share through ctx.kv. A key holds a
JSON value, a list or a hash.

Requires the operator role, because values may contain customer data. Changes
are recorded in the audit log.`,
		Example: `  signalbox kv list orders:
  signalbox kv get orders:last
  signalbox kv set limits '{"per_day": 500}'`,
	}, newKVGet(a), newKVSet(a), newKVDelete(a), newKVList(a))
}

func newKVGet(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "get KEY", Short: "Print the value of a key",
		Long: `Prints a key's value as JSON. A list is printed as an array of at most its first
1000 values, and a hash as an object. If the key does not exist, the exit code
is 3.`,
		Example: `  signalbox kv get orders:last
  signalbox kv get limits | jq .per_day`,
		Args: command.Args(1, 1, "KEY"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			v, err := c.Call(ctx, stateapi.ShowKeyValue, stateapi.Key{Key: given[0]})
			if err != nil {
				return noKey(err, "read %s", given[0])
			}
			if v.Partial {
				a.Warn("the %s has %d values; the output is truncated", v.Type, v.Size)
			}
			return a.WriteAnswer(v.Value)
		}),
	}
}

// noKey adds to a "not found" the command that lists the keys.
func noKey(err error, format string, args ...any) error {
	err = fmt.Errorf(format+": %w", append(args, err)...)
	if command.ExitCode(err) == command.ExitNotFound {
		return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox kv list")
	}
	return err
}

func newKVSet(a *app) *cobra.Command {
	var in stateapi.SetKeyValue
	var was string
	var text bool
	cmd := &cobra.Command{
		Use: "set KEY VALUE", Short: "Set the value of a key",
		Long: `Sets a key's value, replacing any existing value. VALUE is stored as JSON if it
parses as JSON, so 5 is a number. Otherwise, or with --text, it is stored as a
string. Use @FILE to read the value from a file, or - to read it from standard
input.

If the condition set by --new or --was is not met, the key is unchanged and the
exit code is 4.`,
		Example: `  signalbox kv set greeting 'Good day'
  signalbox kv set limits '{"per_day": 500}' --expires 24h
  signalbox kv set zip 01234 --text
  signalbox kv set turn 8 --was 7`,
		Args: command.Args(2, 2, "KEY VALUE"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			var err error
			if in.Value, err = a.value(given[1], text); err != nil {
				return err
			}
			if was != "" {
				if in.Was, err = a.value(was, text); err != nil {
					return err
				}
			}
			v, err := c.Call(ctx, stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: given[0], Body: in})
			if err != nil {
				return fmt.Errorf("set %s: %w", given[0], err)
			}
			return a.Show(v, func(o *screen.Screen) { o.Line("stored %s", screen.Clean(v.Key)) })
		}),
	}
	cmd.Flags().StringVar(&in.Expires, "expires", "", "expire the key after this duration, such as 10m or 7d (default: never)")
	cmd.Flags().BoolVar(&in.Absent, "new", false, "set the key only if it does not exist")
	cmd.Flags().StringVar(&was, "was", "", "set the key only if it currently has this value")
	cmd.Flags().BoolVar(&text, "text", false, "store the value as a string even if it parses as JSON")
	cmd.MarkFlagsMutuallyExclusive("new", "was")
	return cmd
}

// value reads a value as it was typed, or from a file.
func (a *app) value(given string, isText bool) (json.RawMessage, error) {
	name, fromFile := strings.CutPrefix(given, "@")
	if given == "-" {
		name, fromFile = "-", true
	}
	if fromFile {
		var err error
		if given, err = a.NewInput().Read(name); err != nil {
			return nil, err
		}
	}
	if !isText {
		_, err := command.DecodeJSON(given)
		if err == nil {
			return json.RawMessage(given), nil
		}
		if fromFile && strings.TrimSpace(given) == "" {
			return nil, command.Usagef("%s is empty; use --text to store an empty string", screen.Pick(name == "-", "standard input", name))
		}
		if strings.IndexAny(screen.Pick(fromFile, strings.TrimSpace(given), given), `{["`) == 0 {
			if fromFile {
				return nil, command.Failf(command.ExitFailed, "the input in %s is not valid JSON: %w; use --text to store it as a string", name, err)
			}
			return nil, command.Usagef("the value is not valid JSON: %w; use --text to store it as a string", err)
		}
	}
	return json.Marshal(given)
}

func newKVDelete(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "delete KEY...", Short: "Delete keys",
		Long: `Deletes keys of any type, in the order given. The command stops with exit code 3
at the first key that does not exist.`,
		Example: `  signalbox kv delete orders:last`,
		Args:    command.Args(1, -1, "KEY..."),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			for _, key := range given {
				if err := c.Do(ctx, stateapi.DeleteKeyValue, stateapi.Key{Key: key}); err != nil {
					return noKey(err, "delete %s", key)
				}
			}
			return a.Show(given, func(o *screen.Screen) {
				for _, key := range given {
					o.Line("deleted %s", screen.Clean(key))
				}
			})
		}),
	}
}

func newKVList(a *app) *cobra.Command {
	var most int
	cmd := &cobra.Command{
		Use: "list [PREFIX]", Short: "List keys with their type and size",
		Long: `Lists all keys, or those that start with PREFIX. SIZE is the number of bytes in
a value, items in a list, or fields in a hash.`,
		Example: `  signalbox kv list
  signalbox kv list orders: -o json | jq -r '.[].key'`,
		Args: command.Args(0, 1, "PREFIX"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if most < 1 {
				return command.Usagef("invalid --limit %d: must be at least 1", most)
			}
			q := stateapi.ListKeyValuesInput{Prefix: strings.Join(given, "")}
			all := []stateapi.KeyValue{}
			for {
				q.Limit = wire.Limit(min(1000, most-len(all)))
				page, err := c.Call(ctx, stateapi.ListKeyValues, q)
				if err != nil {
					return fmt.Errorf("list keys: %w", err)
				}
				all = append(all, page.Items...)
				if q.After = page.Next; q.After == "" || len(all) >= most {
					break
				}
			}
			if q.After != "" {
				a.Warn("more than %d keys match; increase --limit to see more", most)
			}
			return a.Show(all, func(o *screen.Screen) { keyTable(o, all) })
		}),
	}
	cmd.Flags().IntVar(&most, "limit", 1000, "maximum number of keys")
	return cmd
}

func keyTable(o *screen.Screen, all []stateapi.KeyValue) {
	if len(all) == 0 {
		o.Line("no keys found")
		return
	}
	var rows [][]screen.Cell
	for _, v := range all {
		rows = append(rows, screen.Row(v.Key, v.Type, v.Size, v.Expires))
	}
	o.Table([]string{"KEY", "TYPE", "SIZE", "EXPIRES"}, rows)
}
