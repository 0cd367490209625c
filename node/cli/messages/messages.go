package messages

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

// filter are the flags that select messages.
type filter struct {
	client.MessageQuery
	failed, slow bool
	since, until string
}

func (f *filter) flags(a *app, cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.CID, "cid", "", "only with this correlation id")
	flags.StringVar(&f.Service, "service", "", "only for this service")
	flags.StringVar(&f.Outgoing, "outgoing", "", "only those that called this connection")
	flags.StringVar(&f.Channel, "channel", "", "only through this channel")
	flags.StringVar(&f.Node, "node", "", "only on this node")
	flags.StringSliceVar(&f.Outcome, "outcome", nil, "only those that were: done, failed, refused, slow")
	flags.BoolVar(&f.failed, "failed", false, "only those that failed: --outcome failed")
	flags.BoolVar(&f.Unresolved, "unresolved", false, "only failed messages that need a resend or a discard")
	flags.BoolVar(&f.slow, "slow", false, "only those that were slow: --outcome slow")
	flags.StringVar(&f.since, "since", "", "only since then: a duration or a time")
	flags.StringVar(&f.until, "until", "", "only before then")
	flags.StringVar(&f.Search, "search", "", "only with this text in the error, the path or the content, or with FIELD=VALUE in the content")
	for name, kind := range map[string]string{"service": "service", "channel": "channel", "outgoing": "outgoing"} {
		_ = cmd.RegisterFlagCompletionFunc(name, func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return a.DefinitionNames(c, kind), command.NoFiles
		})
	}
	_ = cmd.RegisterFlagCompletionFunc("outcome", command.Fixed("done", "failed", "refused", "slow"))
}

// query reads the flags.
func (f *filter) query() (q client.MessageQuery, err error) {
	q = f.MessageQuery
	if f.failed {
		q.Outcome = append(q.Outcome, "failed")
	}
	if f.slow {
		q.Outcome = append(q.Outcome, "slow")
	}
	now := time.Now()
	if q.From, err = command.SinceTime(f.since, now); err != nil {
		return q, err
	}
	q.To, err = command.SinceTime(f.until, now)
	return q, err
}

func newMessages(a *app) *cobra.Command {
	var f filter
	cmd := &cobra.Command{
		Annotations: map[string]string{command.NeedsNoChild: "yes"},

		Use: "messages", Short: "What came through the cluster, the newest first, and send it again",
		Long: `Lists the messages that came through channels, jobs and calls by hand, on all nodes. Those that
failed or were slow are always there; of the others the monitoring definition says how many are
kept. refused means that the sender was at fault.

Each message has one row, however many attempts it had. STATE is retrying, unresolved, or how the
message was resolved: resent, retried or discarded.

signalbox trace with the correlation id of a message shows all that was done for it.`,
		Example: `  signalbox messages --unresolved
  signalbox messages --failed --since 1h
  signalbox messages --service orders.save --search customer=4711
  signalbox messages --failed -o json | jq -r '.[].error' | sort | uniq -c`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			q, err := f.query()
			if err != nil {
				return err
			}
			if q.Limit < 1 || q.Limit > 1000 {
				return command.Usagef("--count is %d; a number from 1 to 1000 is needed", q.Limit)
			}
			page, err := list(ctx, c, q)
			if err != nil {
				return fmt.Errorf("list messages: %w", err)
			}
			return a.Show(wholeMessages(page.Items), func(o *screen.Screen) { messageTable(o, page) })
		}),
	}
	f.flags(a, cmd)
	cmd.Flags().IntVarP(&f.Limit, "count", "n", 30, "at most so many, up to 1000")
	cmd.Flags().StringVar(&f.After, "after", "", "the next page, as the page before says")
	cmd.AddCommand(newShow(a), newResend(a), newDiscard(a))
	return cmd
}

// list returns one page. For unresolved messages it follows short pages, so that an empty result
// means that there are none.
func list(ctx context.Context, c *client.Client, q client.MessageQuery) (client.Messages, error) {
	all, err := c.Messages(ctx, q)
	for want := q.Limit; err == nil && q.Unresolved && all.Next != "" && len(all.Items) < want; {
		var page client.Messages
		q.After, q.Limit = all.Next, want-len(all.Items)
		page, err = c.Messages(ctx, q)
		all.Items, all.Next = append(all.Items, page.Items...), page.Next
		if len(page.Coverage.Missing) > 0 {
			all.Coverage = page.Coverage
		}
	}
	return all, err
}

// state is the life cycle of a message for display; empty if it never needed action.
func state(m client.Message) string {
	switch {
	case m.Resolution != nil:
		return "resolved: " + m.Resolution.How
	case m.State == client.MessageFailed:
		return "unresolved"
	case m.State == client.MessageRetrying:
		return m.State
	}
	return ""
}

// wholeMessage has what scripts rely on also when it is empty.
type wholeMessage struct {
	client.Message
	Channel string `json:"channel"`
	Service string `json:"service"`
	Status  int    `json:"status"`
	Error   string `json:"error"`
	Place   string `json:"place"`

	Resolved bool `json:"resolved"`
}

func wholeMessages(all []client.Message) []wholeMessage {
	out := make([]wholeMessage, len(all))
	for i, m := range all {
		out[i] = wholeMessage{m, m.Channel, m.Service, m.Status, m.Error, m.Place, m.Resolved}
	}
	return out
}

func messageTable(o *screen.Screen, page client.Messages) {
	if len(page.Items) == 0 && page.Next == "" {
		o.Line("there is no such message")
	}
	var rows [][]screen.Cell
	for _, m := range page.Items {
		took := screen.Styled(screen.StyleIf(m.Slow, screen.Yellow), screen.FormatMillis(m.TookMS))
		rows = append(rows, screen.Row(
			m.At, screen.Styled(outcomeStyle(m.Outcome), m.Outcome), took, screen.OrDash(cmp.Or(m.Service, m.Path)), m.CID, max(m.Attempts, 1), screen.OrDash(state(m)), why(m),
		))
	}
	if len(rows) > 0 {
		o.Table([]string{"AT", "OUTCOME", "TOOK", "SERVICE", "CORRELATION ID", "ATTEMPTS", "STATE", "WHY"}, rows)
	}
	if page.Next != "" {
		o.Line("older ones:  --after %s", page.Next)
	}
	lineOfMissing(o, page.Coverage)
}

// why says what went wrong with a message, and where.
func why(m client.Message) string {
	if m.Error == "" {
		return "-"
	}
	return m.Error + screen.Pick(m.Place == "", "", " ("+m.Place+")")
}

func newShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show ID", Short: "What went into a service and what came out, as far as it is kept",
		Long: `Writes the content that is kept of a message. By default that is what went into those that
failed. The audit log has an entry of each look. The ids are those of: signalbox messages -o json`,
		Example: `  signalbox messages show 1k2m3n4p5q6r-a1b2c3`,
		Args:    command.Args(1, 1, "ID"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			m, err := c.MessageContent(ctx, given[0])
			if err != nil {
				return fmt.Errorf("read message: %w", err)
			}
			return a.Show(m, func(o *screen.Screen) {
				if m.Input == nil && m.Output == nil {
					o.Line("nothing is kept of its content; the monitoring definition says of which messages it is")
				}
				content(o, "went in", m.Input)
				content(o, "came out", m.Output)
			})
		}),
	}
}

func content(o *screen.Screen, what string, c *client.Content) {
	if c == nil {
		return
	}
	o.Line("%s: %s, %s", what, screen.Clean(c.Type), screen.FormatBytes(c.Size))
	if c.Base64 != nil {
		o.Line("it is no text; -o json has it as base64")
		return
	}
	o.Write(screen.CleanText(c.Text) + "\n")
}
