package access

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/odb"
)

func newAudit(a *app) *cobra.Command {
	var q auditapi.ListAuditInput
	var since string
	cmd := &cobra.Command{
		Use: "audit", Short: "Show the audit log of changes and denied requests",
		Long: `Lists the audit log, newest first. It records every change and sign-in with its
account, source address and outcome, and every denied attempt, such as an
invalid token, a wrong password or an insufficient role. If an address is denied
more than 20 times in a minute, the further attempts are summarized in one entry
with a count.

An action is either an admin API operation, such as createDefinition, signIn or
deploy, or a node event: nodeStart, nodeStop or deployFolder. --since accepts a
duration (24h) or a time (2026-11-23, 2026-11-23T15:04:05Z).

Requires the admin role. Reading the audit log is itself audited.`,
		Example: `  signalbox audit
  signalbox audit --outcome refused --since 24h
  signalbox audit --actor bob --limit 200 -o json | jq -r '.[].subject'
  signalbox audit --subject channel/orders.create
  signalbox audit verify`,
	}
	cmd.Flags().StringVar(&q.Actor, "actor", "", "filter by account")
	cmd.Flags().StringVar(&q.Action, "action", "", "filter by action")
	cmd.Flags().StringVar(&q.Subject, "subject", "", "filter by subject: KIND/NAME or account/NAME")
	cmd.Flags().StringVar(&q.Outcome, "outcome", "", "filter by outcome: done, refused or failed")
	cmd.Flags().StringVar(&since, "since", "", "show only entries newer than this time or duration")
	cmd.Flags().Int64Var(&q.Before, "before", 0, "show only entries before this entry number, for paging")
	cmd.Flags().IntVar((*int)(&q.Limit), "limit", 50, "maximum number of entries, up to 999")
	_ = cmd.RegisterFlagCompletionFunc("outcome", command.Fixed(odb.AuditDone, odb.AuditRefused, odb.AuditFailed))
	run := a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		entries, err := auditEntries(ctx, c, q, since)
		if err != nil {
			return err
		}
		if len(entries) == 0 {
			a.Note("No matching entries.")
		}
		return a.Show(command.NotNil(entries), func(o *screen.Screen) { auditTable(o, entries) })
	})
	return command.Alone(command.Parent(cmd, newAuditVerify(a)), run)
}

func auditEntries(ctx context.Context, c *client.Client, q auditapi.ListAuditInput, since string) ([]odb.AuditEntry, error) {
	if q.Limit < 1 || q.Limit > 999 {
		return nil, command.Usagef("invalid --limit %d: must be between 1 and 999", q.Limit)
	}
	switch q.Outcome {
	case "", odb.AuditDone, odb.AuditRefused, odb.AuditFailed:
	default:
		return nil, command.Usagef("invalid --outcome %q: must be done, refused or failed", q.Outcome)
	}
	var err error
	if q.From, err = command.SinceTime(since, time.Now()); err != nil {
		return nil, err
	}
	l, err := c.Call(ctx, auditapi.ListAudit, q)
	if err != nil {
		return nil, fmt.Errorf("get audit log: %w", err)
	}
	return l.Items, nil
}

func auditTable(o *screen.Screen, entries []odb.AuditEntry) {
	if len(entries) == 0 {
		return
	}
	var rows [][]screen.Cell
	for _, e := range entries {
		detail := e.Detail
		if e.Revision > 0 {
			detail = strings.TrimPrefix(fmt.Sprintf("%s; revision %d", detail, e.Revision), "; ")
		}
		rows = append(rows, screen.Row(
			e.Seq, e.At, e.Node, screen.OrDash(auditActor(e)), screen.OrDash(e.Addr), e.Action, screen.OrDash(e.Subject),
			screen.Styled(outcomeStyle(e.Outcome), e.Outcome), detail,
		))
	}
	o.Table([]string{"ENTRY", "TIME", "NODE", "BY", "FROM", "ACTION", "SUBJECT", "OUTCOME", "DETAIL"}, rows)
}

func auditActor(e odb.AuditEntry) string {
	if e.Actor != "" && e.Source != "" {
		return e.Actor + " (" + e.Source + ")"
	}
	return e.Actor
}

func outcomeStyle(outcome string) screen.Style {
	switch outcome {
	case odb.AuditRefused:
		return screen.Yellow
	case odb.AuditFailed:
		return screen.Red
	}
	return screen.Plain
}
