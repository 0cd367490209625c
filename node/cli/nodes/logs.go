package nodes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/logapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb/backoff"
)

// logPage is how many lines are fetched at once.
const logPage = 1000

func newLogs(a *app) *cobra.Command {
	l := &logs{app: a}
	var since string
	cmd := &cobra.Command{
		Use: "logs", Short: "Show the merged logs of all nodes",
		Long: `Shows the most recent log lines from all nodes, merged in time order. --since
shows all lines from a given time, and --follow streams new lines. Each node
stores its recent log lines on its own disk.

--cid selects the lines for one request by its correlation ID, which every error
response includes. Per-component log levels are set in the monitoring
definition.`,
		Example: `  signalbox logs --follow
  signalbox logs --cid 01JGF3QX2M8T0V4KQ7N5
  signalbox logs --since 1h --level warn
  signalbox set monitoring main logs.levels.mesh=debug
  signalbox logs --since 10m --component access -o json | jq 'select(.fields.status >= 500)'`,
		Args: command.Args(0, 0, ""),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) (err error) {
			if l.query.Limit < 1 || l.query.Limit > 5000 {
				return command.Usagef("invalid --count %d: must be between 1 and 5000", l.query.Limit)
			}
			if l.query.From, err = command.SinceTime(since, time.Now()); err != nil {
				return err
			}
			return l.show(ctx, c)
		}),
	}
	f := cmd.Flags()
	f.BoolVarP(&l.follow, "follow", "f", false, "stream new lines until interrupted")
	f.StringVar(&since, "since", "", "show all lines newer than this time or duration")
	f.StringVar(&l.query.CID, "cid", "", "filter by correlation ID")
	f.StringVar(&l.query.Level, "level", "", "minimum level: debug, info, warn or error")
	f.StringVar(&l.query.Component, "component", "", "filter by component")
	f.StringVar(&l.query.Service, "service", "", "filter by service")
	f.StringVar(&l.query.Node, "node", "", "filter by node")
	f.StringVar(&l.query.Search, "search", "", "filter by text (case-insensitive)")
	f.IntVarP(&l.query.Limit, "count", "n", 100, "number of lines to show when --since is not set")
	_ = cmd.RegisterFlagCompletionFunc("level", command.Fixed("debug", "info", "warn", "error"))
	return cmd
}

// logs shows pages of the log.
type logs struct {
	*app
	query  logapi.Input
	follow bool
}

func (l *logs) show(ctx context.Context, c *client.Client) error {
	q := l.query
	if !q.From.IsZero() {
		q.Limit, q.Oldest = logPage, true
	}
	first := true
	for {
		page, err := c.Call(ctx, logapi.Logs, q)
		if l.follow && ctx.Err() != nil {
			return nil // Ctrl-C is how one ends it
		}
		if !first && isAway(err) {
			if c, err = l.again(ctx, c, err); err == nil {
				continue
			}
		}
		if err != nil {
			return fmt.Errorf("read logs: %w", err)
		}
		if err := l.write(page.Items); err != nil {
			return err
		}
		if missing := page.Coverage.Missing; first && len(missing) > 0 {
			l.Warn("results are incomplete: no response from %s", screen.Clean(strings.Join(missing, ", ")))
		}
		if !page.More && !l.follow {
			return nil
		}
		q.After, q.Oldest, q.Limit, q.Wait, first = page.Cursor, false, logPage, l.follow, false
	}
}

// isAway reports whether the node that was asked has stopped, or is another one since.
func isAway(err error) bool {
	p, refused := errors.AsType[*api.Problem](err)
	return errors.Is(err, client.ErrUnreachable) || refused && (p.Status == http.StatusUnauthorized || p.Status >= http.StatusInternalServerError)
}

// again finds the cluster anew: a node that was restarted lets its box in by another token.
// It fails if the token is rejected twice in a row; one rejection can coincide with a restart.
func (l *logs) again(ctx context.Context, old *client.Client, cause error) (*client.Client, error) {
	rejected := command.ExitCode(cause) == command.ExitNotAllowed
	if !rejected {
		l.Note("the node is not responding; retrying")
	}
	for ctx.Err() == nil {
		backoff.Sleep(ctx, time.Second)
		if c, err := l.Connect(); err == nil {
			if _, err = c.Call(ctx, signinapi.GetMe, wire.None{}); err == nil {
				old.Close()
				return c, nil
			}
			c.Close()
			before := rejected
			if rejected = command.ExitCode(err) == command.ExitNotAllowed; rejected && before {
				return old, err
			}
		}
	}
	return old, nil
}

// write writes lines: for people, or one JSON object a line.
func (l *logs) write(lines []logapi.LogLine) error {
	for _, line := range lines {
		switch l.Flags.Output {
		case command.OutputJSON:
			text, err := json.Marshal(line)
			if err != nil {
				return fmt.Errorf("write line: %w", err)
			}
			l.Out.Line("%s", text)
		case command.OutputYAML:
			if err := l.Show([]logapi.LogLine{line}, nil); err != nil {
				return err
			}
		default:
			l.Out.Line("%s", readable(l.Out, line))
		}
	}
	return l.Out.Err
}

// readable is a line as people read it. Nothing in it moves the cursor.
func readable(o *screen.Screen, l logapi.LogLine) string {
	style := map[string]screen.Style{"debug": screen.Dim, "warn": screen.Yellow, "error": screen.Red}[l.Level]
	parts := []string{
		o.Paint(screen.Dim, l.At.Local().Format("2006-01-02 15:04:05.000")), screen.Clean(l.Node),
		o.Paint(style, fmt.Sprintf("%-5s", screen.Clean(l.Level))), o.Paint(screen.Bold, screen.Clean(l.Component)+":"), screen.Clean(l.Message),
	}
	if l.CID != "" {
		parts = append(parts, "cid="+screen.Clean(l.CID))
	}
	if fields := logapi.LogFields(l.Fields); fields != "" {
		parts = append(parts, screen.Clean(fields))
	}
	return strings.Join(parts, " ")
}
