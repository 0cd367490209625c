package nodes

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/odb/hostfs"
)

// written is what commands that write a file tell scripts.
type written struct {
	File  string `json:"file"`
	Bytes int    `json:"bytes"`
}

func newSupport(a *app) *cobra.Command {
	var to string
	var list bool
	var without []string
	cmd := &cobra.Command{
		Use: "support", Short: "Create a support bundle for troubleshooting",
		Long: `Writes a ZIP file with diagnostic information from all responding nodes, after
listing what it will contain. --list prints only that list, and --without omits
parts.

The bundle contains no passwords, tokens, keys or message content. It does
contain the names of accounts, definitions, hosts and files. Requires the admin
role and is recorded in the audit log.`,
		Example: `  signalbox support --list
  signalbox support
  signalbox support --without configuration,logs --to problem.zip`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			parts, err := c.List(ctx, supportapi.ListSupportParts, wire.None{})
			if err != nil {
				return fmt.Errorf("list parts: %w", err)
			}
			for _, name := range without {
				if !slices.ContainsFunc(parts, func(p supportapi.SupportPart) bool { return p.Name == name }) {
					return command.Usagef("unknown part %q in --without", name).Trying("signalbox support --list")
				}
			}
			parts = slices.DeleteFunc(parts, func(p supportapi.SupportPart) bool { return slices.Contains(without, p.Name) })
			if list {
				return a.Show(parts, func(o *screen.Screen) { supportTable(o, parts) })
			}
			if a.Flags.Output == command.OutputTable {
				supportTable(a.Err, parts)
			}
			slices.Sort(without)
			text, err := c.Fetch(ctx, supportapi.Support, supportapi.BundleInput{Without: slices.Compact(without)})
			if err != nil {
				return fmt.Errorf("create support bundle: %w", err)
			}
			if to == "" {
				to = "signalbox-support-" + time.Now().UTC().Format("20060102-150405") + ".zip"
			}
			return a.writeNew(to, text)
		}),
	}
	cmd.Flags().BoolVar(&list, "list", false, "list the contents without creating the bundle")
	cmd.Flags().StringSliceVar(&without, "without", nil, "omit these parts")
	cmd.Flags().StringVar(&to, "to", "", "file to write (default signalbox-support-TIME.zip)")
	_ = cmd.MarkFlagFilename("to")
	return cmd
}

func supportTable(o *screen.Screen, parts []supportapi.SupportPart) {
	var rows [][]screen.Cell
	for _, p := range parts {
		rows = append(rows, screen.Row(p.Name, p.Files, p.Help))
	}
	o.Table([]string{"PART", "FILE", "WHAT IS IN IT"}, rows)
}

// writeNew writes a file that must not be there and that only its owner reads.
func (a *app) writeNew(path string, text []byte) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	_, err = f.Write(text)
	cerr := f.Close()
	if err == nil {
		err = cerr
	}
	if err != nil {
		_ = hostfs.Remove(path) // half of it is of no use
		return fmt.Errorf("write %s: %w", path, err)
	}
	return a.Show(written{path, len(text)}, func(o *screen.Screen) {
		o.Line("wrote %s (%s)", screen.Clean(path), screen.FormatBytes(int64(len(text))))
	})
}

func newProfile(a *app) *cobra.Command {
	var kind, to string
	var seconds int
	kinds := []string{"cpu", "heap", "allocs", "goroutine"}
	cmd := &cobra.Command{
		Use: "profile [NODE]", Short: "Capture a CPU or memory profile of a node",
		Long: `Captures a profile of a running node for "go tool pprof". NODE is optional in a
single-node cluster. --kind selects the profile:

  cpu        CPU usage, sampled for --seconds
  heap       memory currently in use
  allocs     memory allocated since the node started
  goroutine  stack traces of all goroutines

Requires the admin role and is recorded in the audit log.`,
		Example: `  signalbox profile node-1
  signalbox profile node-1 --seconds 30 --to busy.pprof
  signalbox profile node-1 --kind heap`,
		Args: command.Args(0, 1, "NODE"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if !slices.Contains(kinds, kind) {
				return command.Usagef("invalid --kind %q: must be one of %s", kind, strings.Join(kinds, ", "))
			}
			if seconds < 1 || seconds > 60 {
				return command.Usagef("invalid --seconds %d: must be between 1 and 60", seconds)
			}
			if len(given) == 0 {
				nodes, err := c.List(ctx, statusapi.ListNodes, wire.None{})
				if err != nil {
					return fmt.Errorf("list nodes: %w", err)
				}
				if len(nodes) != 1 {
					return command.Usagef("the cluster has %d nodes; specify one", len(nodes)).Trying("signalbox nodes")
				}
				given = []string{nodes[0].Name}
			}
			text, err := c.Profile(ctx, given[0], kind, time.Duration(seconds)*time.Second)
			if err != nil {
				return fmt.Errorf("profile node %s: %w", given[0], err)
			}
			if to == "" {
				to = kind + "-" + time.Now().UTC().Format("20060102-150405") + ".pprof"
			}
			return a.writeNew(to, text)
		}),
	}
	cmd.Flags().StringVar(&kind, "kind", "cpu", "profile type: "+strings.Join(kinds, ", "))
	cmd.Flags().IntVar(&seconds, "seconds", 10, "duration of a CPU profile in seconds, up to 60")
	cmd.Flags().StringVar(&to, "to", "", "file to write (default KIND-TIME.pprof)")
	_ = cmd.RegisterFlagCompletionFunc("kind", command.Fixed(kinds...))
	_ = cmd.MarkFlagFilename("to")
	return cmd
}
