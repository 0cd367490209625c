package definitions

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

func newKinds(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "kinds [KIND]", Short: "List definition kinds, or the fields of a kind",
		Long: `Lists the kinds of definitions that the cluster supports. With KIND, lists that
kind's fields with their type, default and description. Use these fields with
"signalbox set", or under spec in a definition file.`,
		Example: `  signalbox kinds
  signalbox kinds channel
  signalbox kinds outgoing -o json | jq .schema`,
		Args: command.Args(0, 1, "KIND"), ValidArgsFunction: a.CompleteKind(false),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if len(given) == 1 {
				k, err := c.Call(ctx, definitionapi.ShowKind, definitionapi.ShowKindInput{Kind: given[0]})
				if err != nil {
					return lookFor(fmt.Errorf("get kind %s: %w", given[0], err), "")
				}
				return a.Show(k, func(o *screen.Screen) { kindTable(o, k) })
			}
			kinds, err := c.List(ctx, definitionapi.ListKinds, wire.None{})
			if err != nil {
				return fmt.Errorf("list kinds: %w", err)
			}
			return a.Show(command.NotNil(kinds), func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, k := range kinds {
					rows = append(rows, screen.Row(k.Name, k.Count, k.Help))
				}
				o.Table([]string{"KIND", "COUNT", "DESCRIPTION"}, rows)
			})
		}),
	}
}

func kindTable(o *screen.Screen, k definitionapi.Kind) {
	o.Line("%s: %s", k.Name, k.Help)
	o.Line("")
	var rows [][]screen.Cell
	addFields(&rows, "", k.Fields)
	o.Table([]string{"FIELD", "TYPE", "DEFAULT", "DESCRIPTION"}, rows)
}

// addFields adds a row a field, those of objects with the dots that set takes.
func addFields(rows *[][]screen.Cell, prefix string, fields []odb.Field) {
	for _, f := range fields {
		name := prefix + f.Name
		switch {
		case f.Type == odb.TypeObject:
			addFields(rows, name+".", f.Fields)
			continue
		case f.Type == odb.TypeList && f.Item != nil && f.Item.Type == odb.TypeObject:
			addFields(rows, name+".N.", f.Item.Fields)
			continue
		case f.Type == odb.TypeMap && f.Item != nil:
			addFields(rows, name+".NAME.", f.Item.Fields)
			continue
		case f.Type == odb.TypeMap:
			name += ".NAME"
		}
		st := screen.Plain
		if f.Required {
			st = screen.Bold
		}
		*rows = append(*rows, screen.Row(screen.Styled(st, name), typeText(f), defaultText(f), helpText(f)))
	}
}

func typeText(f odb.Field) string {
	switch {
	case f.Ref != "" && f.Type == odb.TypeList:
		return "list of " + f.Ref + " names"
	case f.Ref != "":
		return f.Ref
	case f.Type == odb.TypeList && f.Item != nil:
		return "list of " + string(f.Item.Type) + "s"
	case f.Type == odb.TypeMap:
		return string(odb.TypeString)
	}
	return string(f.Type)
}

func defaultText(f odb.Field) string {
	if f.Required {
		return "(required)"
	}
	return f.Default
}

func helpText(f odb.Field) string {
	parts := []string{f.Help}
	if len(f.Enum) > 1 {
		parts = append(parts, "One of "+strings.Join(f.Enum, ", ")+".")
	}
	if f.WhenField != "" {
		parts = append(parts, "Only when "+f.Condition()+".")
	}
	if f.Example != "" {
		parts = append(parts, "Example: "+f.Example)
	}
	return strings.Join(parts, " ")
}
