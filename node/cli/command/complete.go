package command

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

// completionTime is how long a completion may wait for the cluster: nobody
// wants to wait at a prompt.
const completionTime = 2 * time.Second

// Completer returns candidates for the argument that is being typed.
type Completer = func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective)

// NoFiles keeps a shell from offering files.
const NoFiles = cobra.ShellCompDirectiveNoFileComp

// Fixed completes from a list.
func Fixed(words ...string) Completer {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) { return words, NoFiles }
}

// Ask runs a completion's question to the cluster. When the cluster does not
// answer there are no candidates, and no message either: it would land in the
// middle of what the user types.
func (a *App) Ask(cmd *cobra.Command, question func(ctx context.Context, c *client.Client) ([]string, error)) []string {
	c, err := a.ClientOf(a.Target)
	if err != nil {
		return nil
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
	defer cancel()
	words, err := question(ctx, c)
	if err != nil {
		return nil
	}
	return words
}

// kindNames returns the kinds of the cluster, or those that this program knows.
func (a *App) kindNames(cmd *cobra.Command) []string {
	words := a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		kinds, err := c.List(ctx, definitionapi.ListKinds, wire.None{})
		var out []string
		for _, k := range kinds {
			out = append(out, k.Name+"\t"+k.Title)
		}
		return out, err
	})
	if words == nil {
		return odb.KindNames()
	}
	return words
}

// DefinitionNames returns those of one kind.
func (a *App) DefinitionNames(cmd *cobra.Command, kind string) []string {
	return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		defs, err := c.AllDefinitions(ctx, definitionapi.ListDefinitionsInput{Kind: kind})
		var out []string
		for _, d := range defs {
			out = append(out, d.Name)
		}
		return out, err
	})
}

func (a *App) serviceNames(cmd *cobra.Command) []string {
	return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		services, err := c.List(ctx, serviceapi.ListServices, wire.None{})
		var out []string
		for _, s := range services {
			out = append(out, s.Name+"\t"+s.Doc)
		}
		return out, err
	})
}

// CompleteKind completes a kind as the first argument, and more of them when
// many is set.
func (a *App) CompleteKind(many bool) Completer {
	return func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(given) > 0 && !many {
			return nil, NoFiles
		}
		return slices.DeleteFunc(a.kindNames(cmd), func(k string) bool {
			name, _, _ := strings.Cut(k, "\t")
			return slices.Contains(given, name)
		}), NoFiles
	}
}

// CompleteDefinition completes KIND NAME.
func (a *App) CompleteDefinition(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	switch len(given) {
	case 0:
		return a.kindNames(cmd), NoFiles
	case 1:
		return a.DefinitionNames(cmd, given[0]), NoFiles
	}
	return nil, NoFiles
}

// CompleteService completes the name of a service as the first argument.
func (a *App) CompleteService(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, NoFiles
	}
	return a.serviceNames(cmd), NoFiles
}
