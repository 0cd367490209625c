package messages

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

func newSend(a *app) *cobra.Command {
	var in channelapi.ChannelMessage
	var data string
	var headers []string
	cmd := &cobra.Command{
		Use: "send CHANNEL", Short: "Send a real message through an HTTP, file or topic channel",
		Long: `A request must pass the channel's security, and its response is printed to
stdout. The exit code is 1 if its status is 400 or more. A file is written to the
channel's folder. A topic's message reaches all its subscribers. The limit is 10 MiB.
With --tool, the content is the tool's arguments, and a tool error also exits with 1.

To keep a credential out of the shell's history, read its header from a file.`,
		Example: `  signalbox send orders -d '{"number": "PO-1"}'
  signalbox send order --path /orders/PO-1 -H @credential.txt
  signalbox send stock -d @stock.csv
  signalbox send agents --tool orders_status -d '{"no": "4711"}' -H @credential.txt`,
		Args: command.Args(1, 1, "CHANNEL"),
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return a.DefinitionNames(cmd, "channel"), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, args []string) error {
			if err := readContent(&in, data); err != nil {
				return err
			}
			if err := a.readHeaders(&in, headers); err != nil {
				return err
			}
			sent, err := c.Call(ctx, channelapi.SendMessage, wire.WithNameAndBody(args[0], in))
			if err != nil {
				return err
			}
			return a.showSent(sent)
		}),
	}
	cmd.Flags().StringVarP(&data, "data", "d", "", "content: text, or @FILE")
	cmd.Flags().StringVar(&in.File, "name", "", "name of the file in the channel's folder (default: that of @FILE)")
	cmd.Flags().BoolVar(&in.Sample, "sample", false, "the file is only a sample, so remove no rows from a mirrored table")
	cmd.Flags().StringVar(&in.Method, "method", "", "HTTP method (default: the channel's)")
	cmd.Flags().StringVar(&in.Path, "path", "", "HTTP path and query (default: the channel's path)")
	cmd.Flags().StringVar(&in.Tool, "tool", "", "tool of an MCP channel to call")
	cmd.Flags().StringArrayVarP(&headers, "header", "H", nil, "HTTP header as 'NAME: VALUE' or @FILE; may be repeated (default Content-Type: application/json)")
	return cmd
}

// readContent leaves a file's bytes unchanged.
func readContent(in *channelapi.ChannelMessage, data string) error {
	name, isFile := strings.CutPrefix(data, "@")
	if !isFile {
		in.Content = []byte(data)
		return nil
	}
	f, err := os.Open(filepath.Clean(name))
	if err != nil {
		return command.FileError(name, err)
	}
	defer f.Close() //nolint:errcheck // it is only read
	in.Content, err = io.ReadAll(io.LimitReader(f, channelapi.MaxMessage+1))
	if err != nil {
		return command.FileError(name, err)
	}
	if in.File == "" {
		in.File = filepath.Base(name)
	}
	return nil
}

func (a *app) readHeaders(in *channelapi.ChannelMessage, headers []string) (err error) {
	in.Headers = map[string]string{}
	if len(in.Content) > 0 {
		in.Headers["Content-Type"] = "application/json"
	}
	for _, header := range headers {
		if name, isFile := strings.CutPrefix(header, "@"); isFile {
			if header, err = a.NewInput().Read(name); err != nil {
				return err
			}
		}
		name, value, ok := strings.Cut(header, ":")
		if !ok {
			return command.Usagef("--header must have the form 'NAME: VALUE'")
		}
		in.Headers[http.CanonicalHeaderKey(strings.TrimSpace(name))] = strings.TrimSpace(value)
	}
	return nil
}

func (a *app) showSent(sent channelapi.SentMessage) error {
	var writeErr error
	err := a.Show(sent, func(o *screen.Screen) {
		if sent.File != "" {
			o.Line("node %s wrote %s to the channel's folder", screen.Clean(sent.Node), screen.Clean(sent.File))
			return
		}
		response := sent.Response
		if sent.Tool != nil {
			response = []byte(sent.Tool.Text)
		}
		if len(response) > 0 {
			writeErr = a.WriteAnswer(response)
		}
		if sent.Truncated {
			a.Err.Line("the response was truncated to 1 MiB")
		}
		a.Err.Line("Show the trace:  signalbox trace %s", screen.Quote(sent.CID))
	})
	switch {
	case err != nil:
		return err
	case sent.Status >= http.StatusBadRequest:
		return fmt.Errorf("the channel responded with %d %s", sent.Status, http.StatusText(sent.Status))
	case sent.Tool != nil && sent.Tool.Failed:
		return errors.New("the tool call failed")
	}
	return writeErr
}
