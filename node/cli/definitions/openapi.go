package definitions

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/channelapi"
)

func newOpenAPI(a *app) *cobra.Command {
	var q channelapi.DescribeChannelsInput
	cmd := &cobra.Command{
		Use: "openapi [CHANNEL]...", Short: "Describe HTTP channels as an OpenAPI document",
		Long: `Prints an OpenAPI 3.1 document for all enabled HTTP channels, or for the given
ones, as JSON or, with -o yaml, as YAML. It is generated from the channels'
settings and security, and from the input and output schemas of their services.
It contains no credentials.`,
		Example: `  signalbox openapi > openapi.json
  signalbox openapi orders.create orders.get --server https://api.acme.example --title Orders`,
		Args: command.Args(0, -1, "CHANNEL"),
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
			return a.CompleteDefinition(cmd, []string{"channel"}, prefix)
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, channels []string) error {
			q.Channel = channels
			text, err := c.Fetch(ctx, channelapi.DescribeChannels, q)
			if err != nil {
				return fmt.Errorf("openapi: %w", err)
			}
			var doc struct {
				Warnings []string `json:"x-signalbox-warnings"`
			}
			if err := json.Unmarshal(text, &doc); err != nil {
				return fmt.Errorf("openapi: read the document: %w", err)
			}
			for _, warning := range doc.Warnings {
				a.Warn("%s", screen.Clean(warning))
			}
			return a.WriteAnswer(text)
		}),
	}
	cmd.Flags().StringVar(&q.Server, "server", "", "base URL at which clients reach the channels")
	cmd.Flags().StringVar(&q.Title, "title", "", `title of the document (default "Signalbox channels")`)
	return cmd
}
