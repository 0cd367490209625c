package definitions

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

func newList(a *app) *cobra.Command {
	var q definitionapi.ListDefinitionsInput
	cmd := &cobra.Command{
		Use: "list KIND", Short: "List the definitions of a kind",
		Long: `Lists the definitions of a kind with their main fields. All definitions are
listed unless --limit is set. With -o json or -o yaml, the complete definitions
are printed.`,
		Example: `  signalbox list channel
  signalbox list outgoing --search erp --sort -updated
  signalbox list service -o json | jq -r '.[].name'`,
		Args: command.Args(1, 1, "KIND"), ValidArgsFunction: a.CompleteKind(false),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			defs, err := listDefinitions(ctx, c, given[0], q)
			if err != nil {
				return lookFor(fmt.Errorf("list %s: %w", given[0], err), given[0])
			}
			if len(defs) == 0 {
				a.Note("No %s definitions%s.", given[0], screen.Pick(q.Q == "", "", " with "+q.Q+" in it"))
			}
			return a.Show(command.NotNil(defs), func(o *screen.Screen) { definitionTable(o, given[0], defs) })
		}),
	}
	cmd.Flags().StringVarP(&q.Q, "search", "s", "", "filter by text in the name or spec")
	cmd.Flags().StringVar(&q.Sort, "sort", "name", "sort by name, updated or version; use -updated for newest first")
	cmd.Flags().IntVar((*int)(&q.Limit), "limit", 0, "maximum number of definitions; 0 means no limit")
	_ = cmd.RegisterFlagCompletionFunc("sort", command.Fixed("name", "updated", "version", "-name", "-updated", "-version"))
	return cmd
}

func listDefinitions(ctx context.Context, c *client.Client, kind string, q definitionapi.ListDefinitionsInput) ([]odb.Definition, error) {
	if q.Limit < 0 {
		return nil, command.Usagef("invalid --limit %d: must be 0 or greater", q.Limit)
	}
	want := int(q.Limit)
	q.Kind, q.Limit = kind, min(q.Limit, 1000)
	if want == 0 {
		return c.AllDefinitions(ctx, q)
	}
	var all []odb.Definition
	for {
		l, err := c.Call(ctx, definitionapi.ListDefinitions, q)
		if err != nil {
			return nil, err
		}
		all = append(all, l.Items...)
		if l.Next == "" || len(all) >= want {
			return all[:min(len(all), want)], nil
		}
		q.After = l.Next
	}
}

// columns names the fields that say most about a definition of a kind; of
// alternatives with a bar between them the first that is set is shown.
func columns(kind string) []string {
	switch kind {
	case "channel":
		return []string{"method", "path|connection", "service", "security", "enabled"}
	case "outgoing":
		return []string{"type", "driver", "url|host|database", "enabled"}
	case "security":
		return []string{"type", "username|issuer|header", "enabled"}
	case "service":
		return []string{"package", "engine", "hash", "enabled"}
	}
	var out []string
	if k, ok := odb.KindNamed(kind); ok {
		for _, f := range odb.Fields(k.New()) {
			if f.Type != odb.TypeSecret && f.Type != odb.TypeObject && len(out) < 4 {
				out = append(out, f.Name)
			}
		}
	}
	return out
}

func definitionTable(o *screen.Screen, kind string, defs []odb.Definition) {
	if len(defs) == 0 {
		return
	}
	cols := columns(kind)
	head := []string{"NAME"}
	for _, c := range cols {
		first, _, _ := strings.Cut(c, "|")
		head = append(head, strings.ToUpper(strings.ReplaceAll(first, "_", " ")))
	}
	head = append(head, "VERSION", "UPDATED")
	var rows [][]screen.Cell
	for _, d := range defs {
		spec := fullSpec(d)
		row := screen.Row(d.Name)
		for _, c := range cols {
			row = append(row, screen.Text(fieldText(spec, c)))
		}
		rows = append(rows, append(row, screen.Row(d.Version, d.Updated)...))
	}
	o.Table(head, rows)
}

// fullSpec decodes a spec and fills in the defaults of the fields that this
// program knows.
func fullSpec(d odb.Definition) map[string]any {
	spec := map[string]any{}
	if spec2, err := odb.Decode(d.Kind, d.Plain()); err == nil {
		if full, err := json.Marshal(spec2); err == nil && json.Unmarshal(full, &spec) == nil {
			return spec
		}
	}
	_ = json.Unmarshal(d.Spec, &spec) // a newer node's spec is shown as far as it can be
	return spec
}

func fieldText(spec map[string]any, names string) string {
	for name := range strings.SplitSeq(names, "|") {
		switch v := spec[name].(type) {
		case string:
			if v != "" {
				return screen.ShortHash(v)
			}
		case bool:
			return screen.Pick(v, "yes", "no")
		case []any:
			var parts []string
			for _, x := range v {
				parts = append(parts, fmt.Sprint(x))
			}
			if len(parts) > 0 {
				return strings.Join(parts, ",")
			}
		case float64:
			return fmt.Sprint(v)
		}
	}
	return "-"
}
