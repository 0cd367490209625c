package messages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

func newFiles(a *app) *cobra.Command {
	var search string
	var limit int
	cmd := &cobra.Command{
		Use: "files CHANNEL", Short: "List the waiting and failed files of a file channel",
		Long: `Lists the files that a channel has not processed successfully yet, on all nodes: failed
files, most recent first, then the files that are being processed or waiting, oldest first.

To retry or discard a failed file, pass its correlation ID to signalbox messages resend or
signalbox messages discard. The command fails if a node could not list its files.`,
		Example: `  signalbox files orders
  signalbox files orders --search 2027-01
  signalbox files orders -o json | jq -r '.failed.items[].cid' | xargs signalbox messages resend`,
		Args: command.Args(1, 1, "CHANNEL"),
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return a.DefinitionNames(cmd, "channel"), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, args []string) error {
			files, err := c.Call(ctx, channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: args[0], Q: search, Limit: wire.Limit(limit)})
			if err != nil {
				return fmt.Errorf("list files: %w", err)
			}
			if err := a.Show(files, func(o *screen.Screen) { filesTable(o, files) }); err != nil || len(files.Errors) == 0 {
				return err
			}
			return fmt.Errorf("the list may be incomplete: %s", strings.Join(files.Errors, "; "))
		}),
	}
	cmd.Flags().StringVar(&search, "search", "", "list only files whose name contains this text")
	cmd.Flags().IntVar(&limit, "limit", 100, "maximum number of files in each state, at most 1000")
	return cmd
}

func filesTable(o *screen.Screen, files base.ChannelFiles) {
	var rows [][]screen.Cell
	for _, f := range slices.Concat(files.Failed.Items, files.Processing.Items, files.Waiting.Items) {
		state := screen.Styled(screen.StyleIf(f.State == base.FileFailed, screen.Red), f.State)
		rows = append(rows, screen.Row(f.Name, state, screen.FormatBytes(f.Size), cmp.Or(f.Failed, f.Modified), screen.OrDash(f.Node), screen.OrDash(f.CID), screen.OrDash(f.Error)))
	}
	if len(rows) > 0 {
		o.Table([]string{"NAME", "STATE", "SIZE", "SINCE", "NODE", "CORRELATION ID", "ERROR"}, rows)
	}
	o.Line("%d failed, %d processing, %d waiting", files.Failed.Total, files.Processing.Total, files.Waiting.Total)
}
