package services

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/timeseriesapi"
)

func newServices(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "services [NAME]", Short: "List services, or show one with its schemas",
		Long: `Lists services with their package, version, state on the responding node, and
number of calls since that node started. With NAME, shows that service and the
JSON Schemas of its input and output.`,
		Example: `  signalbox services
  signalbox services orders.create
  signalbox services -o json | jq -r '.[] | select(.running | not) | .name'`,
		Args: command.Args(0, 1, "NAME"), ValidArgsFunction: a.CompleteService,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if len(given) == 1 {
				s, err := c.Call(ctx, serviceapi.ShowService, wire.Name{Name: given[0]})
				if err != nil {
					return noService(fmt.Errorf("get service %s: %w", given[0], err))
				}
				return a.Show(s, func(o *screen.Screen) { serviceFacts(o, s) })
			}
			services, err := c.List(ctx, serviceapi.ListServices, wire.None{})
			if err != nil {
				return fmt.Errorf("list services: %w", err)
			}
			return a.Show(command.NotNil(services), func(o *screen.Screen) { serviceTable(o, services) })
		}),
	}
}

// noService adds to a "not found" the command that lists the services.
func noService(err error) error {
	if command.ExitCode(err) == command.ExitNotFound {
		return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox services")
	}
	return err
}

func serviceTable(o *screen.Screen, services []serviceapi.Service) {
	var rows [][]screen.Cell
	for _, s := range services {
		var f timeseriesapi.Figures // zero before the first call
		if s.Figures != nil {
			f = *s.Figures
		}
		rows = append(rows, screen.Row(
			s.Name, s.Package, s.Engine, screen.OrDash(screen.ShortHash(s.Hash)), serviceState(s),
			f.Count, f.Errors, screen.Millis(f.P95MS),
		))
	}
	o.Table([]string{"NAME", "PACKAGE", "ENGINE", "VERSION", "STATE", "CALLS", "ERRORS", "P95"}, rows)
}

func serviceState(s serviceapi.Service) screen.Cell {
	switch {
	case !s.Running:
		return screen.Styled(screen.Red, "not running")
	case !s.Enabled:
		return screen.Styled(screen.Yellow, "disabled")
	}
	return screen.Styled(screen.Green, "running")
}

func serviceFacts(o *screen.Screen, s serviceapi.Service) {
	facts := [][2]string{
		{"name", s.Name},
		{"description", screen.OrDash(s.Doc)},
		{"package", s.Package + " (" + s.Engine + ")"},
		{"version", screen.OrDash(s.Hash)},
		{"state", serviceState(s).Text},
		{"timeout", screen.Pick(s.TimeoutMS == 0, "node default", (time.Duration(s.TimeoutMS) * time.Millisecond).String())},
	}
	if s.Problem != "" {
		facts = append(facts, [2]string{"problem", s.Problem})
	}
	if f := s.Figures; f != nil {
		facts = append(facts, [2]string{"calls", fmt.Sprintf("%d, errors %d, in flight %d, p50 %s, p95 %s, p99 %s", f.Count, f.Errors, s.InFlight, screen.FormatMillis(f.P50MS), screen.FormatMillis(f.P95MS), screen.FormatMillis(f.P99MS))})
	}
	o.Facts(facts...)
	schema(o, "input", s.Input)
	schema(o, "output", s.Output)
}

func schema(o *screen.Screen, name string, raw json.RawMessage) {
	if len(raw) == 0 {
		return
	}
	text, err := command.JSONToYAML(raw)
	if err != nil {
		text = raw
	}
	o.Line("")
	o.Line("%s", o.Paint(screen.Bold, name))
	o.Write(screen.CleanText(string(text)))
}
