package services

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

func newInvoke(a *app) *cobra.Command {
	var data, cid string
	var later bool
	cmd := &cobra.Command{
		Use: "invoke NAME", Short: "Call a service",
		Long: `Calls a service and prints its response to stdout unmodified. The input is JSON
from the command line, a file (@FILE) or standard input (-), and defaults to
null. The call bypasses channels, so channel security and XML or form mapping do
not apply.

With --async, the command starts the call and prints its correlation ID without
waiting. The node keeps the outcome for 15 minutes; retrieve it with "signalbox
outcome ID". The call is not durable: a clean shutdown waits for it for up to
drain_timeout, but a crash loses the call and a restart loses its outcome. For
work that must survive a crash, use a job.

Interrupting this command does not cancel the call.

If the service fails, the exit code is 1, and the error code and message are
printed to stderr. Developers also see the cause and the source location.`,
		Example: `  signalbox invoke hello.say -d '{"name": "Ala"}'
  signalbox invoke orders.create -d @order.json
  signalbox invoke stock.count --async
  echo '{"from": "USD", "to": "PLN"}' | signalbox invoke rates.convert -d - | jq .result`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.CompleteService,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			body, err := a.CallInput(data)
			if err != nil {
				return err
			}
			if later {
				started, err := c.Start(ctx, given[0], body, cid)
				if err != nil {
					return a.invokeFailed(given[0], explainMissing(ctx, c, given[0], err))
				}
				return a.Show(started, func(o *screen.Screen) {
					o.Line("%s", started.CID)
					a.Err.Line("Get the outcome:  signalbox outcome %s", screen.Quote(started.CID))
				})
			}
			answer, err := c.Invoke(ctx, given[0], body, cid)
			if err != nil {
				return a.invokeFailed(given[0], explainMissing(ctx, c, given[0], err))
			}
			return a.WriteAnswer(answer.Body)
		}),
	}
	cmd.Flags().StringVarP(&data, "data", "d", "", "input: JSON, @FILE, or - for standard input")
	cmd.Flags().BoolVar(&later, "async", false, "start the call and print its correlation ID without waiting for the response (not durable)")
	cmd.Flags().StringVar(&cid, "cid", "", "correlation ID of the call (default: generated)")
	return cmd
}

// explainMissing replaces "not found" with the reason if the service is deployed but the node cannot run it.
func explainMissing(ctx context.Context, c *client.Client, name string, err error) error {
	if command.ExitCode(err) != command.ExitNotFound {
		return err
	}
	services, _ := c.List(ctx, serviceapi.ListServices, wire.None{}) //nolint:errcheck // without the list, the original error stands
	for _, s := range services {
		if s.Name == name && !s.Running && s.Problem != "" {
			return fmt.Errorf("the service is deployed, but this node cannot run it: %s", s.Problem)
		}
	}
	return err
}

// detailsText returns a service's own validation errors as one line each, and other details as JSON.
func detailsText(p *api.Problem) string {
	var faults []map[string]string
	if p.Code != "invalid_input" || json.Unmarshal(p.Details, &faults) != nil || len(faults) == 0 {
		return string(p.Details)
	}
	lines := make([]string, len(faults))
	for i, f := range faults {
		if len(f) != 2 || f["pointer"] == "" || f["message"] == "" {
			return string(p.Details)
		}
		lines[i] = f["pointer"] + ": " + f["message"]
	}
	return strings.Join(lines, "\n         ")
}

// invokeFailed tells a service's error with all that the API knows of it. The
// exit code of an error that the service gave is 1 whatever its code.
func (a *app) invokeFailed(name string, err error) error {
	p, ok := errors.AsType[*api.Problem](err)
	if !ok {
		return fmt.Errorf("invoke %s: %w", name, err)
	}
	var b strings.Builder
	for _, part := range []struct{ label, text string }{
		{"code", p.Code},
		{"details", detailsText(p)},
		{"cause", p.Cause},
		{"stack", p.Stack},
		{"cid", p.CID},
	} {
		if part.text != "" && part.text != "null" {
			fmt.Fprintf(&b, "\n%s: %s", part.label, strings.TrimSpace(part.text))
		}
	}
	err = fmt.Errorf("invoke %s: %w%s", name, err, b.String())
	if p.Code == "topic.no_subscription" {
		return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox topics")
	}
	return noService(err)
}
