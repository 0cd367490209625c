package messages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb/textlimit"
)

func newTrace(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "trace CORRELATION-ID", Short: "Trace a request across services and nodes",
		Long: `Shows how a request, message or job run was processed: the services and
connections involved, the node and duration of each step, and the source line of
any failure. Every response (X-Correlation-Id header) and every error includes
the correlation ID.`,
		Example: `  signalbox trace 0193d5c2a7f1
  signalbox trace 0193d5c2a7f1 -o json | jq '.spans[] | select(.error)'`,
		Args: command.Args(1, 1, "CORRELATION-ID"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			t, err := c.Call(ctx, messageapi.GetTrace, messageapi.TraceInput{CID: given[0]})
			if err != nil {
				return fmt.Errorf("trace %s: %w", screen.Clean(given[0]), err)
			}
			if len(t.Messages)+len(t.Spans)+len(t.Requests)+len(t.Runs) == 0 {
				return unknown(t)
			}
			return a.Show(t, func(o *screen.Screen) { show(o, t) })
		}),
	}
}

// unknown says why nothing may be known of a correlation id.
func unknown(t messageapi.Trace) error {
	why := "not found; the ID is unknown, the request succeeded and was not recorded, or the record has expired"
	if missing := t.Coverage.Missing; len(missing) > 0 {
		why += "; " + strings.Join(missing, ", ") + " did not respond"
	}
	reasons := []string{why}
	for _, g := range t.Coverage.Gone {
		reasons = append(reasons, "not searched: "+screen.Clean(g.Describe(screen.LocalTime)))
	}
	return command.Failf(command.ExitNotFound, "trace %s: %s", screen.Clean(t.CID), strings.Join(reasons, "; ")).Trying("signalbox messages --since 1h")
}

func show(o *screen.Screen, t messageapi.Trace) {
	for _, m := range t.Messages {
		showMessage(o, m)
	}
	if len(t.Spans) > 0 {
		showSpans(o, t)
	}
	if len(t.Messages) == 0 { // else they tell more
		for _, r := range t.Requests {
			o.Line("%s %s: %s", r.Method, screen.Clean(r.Path), screen.Clean(cmp.Or(r.Why, "handled by the load balancer")))
			o.Facts([2]string{"status", fmt.Sprint(r.Status)}, [2]string{"time", screen.LocalTime(r.Began)}, [2]string{"received by", r.Node}, [2]string{"client", r.Client})
		}
	}
	for _, r := range t.Runs {
		o.Line("job %s, scheduled for %s: %s%s", screen.Clean(r.Job), screen.LocalTime(r.Planned), strings.ReplaceAll(r.State, "_", " "), screen.Pick(r.Reason == "", "", ": "+screen.Clean(r.Reason)))
	}
	if t.Missing > 0 {
		o.Line("%s not recorded", screen.Plural(t.Missing, "step"))
	}
	lineOfMissing(o, t.Coverage)
	shown := map[string]bool{}
	for _, m := range slices.Backward(t.Messages) {
		if identity := cmp.Or(m.Identity, m.ID); !shown[identity] {
			shown[identity] = true
			showNextStep(o, m)
		}
	}
}

// showNextStep says how a message was resolved, or how to resolve it.
func showNextStep(o *screen.Screen, m messageapi.Message) {
	switch r := m.Resolution; {
	case m.Workflow != "":
		o.Line("workflow run: signalbox workflow show %s", screen.Clean(screen.Quote(m.Workflow)+" "+screen.Quote(m.Run)))
	case r != nil:
		text := state(m) + screen.Pick(r.By == "", "", " by "+r.By) + screen.Pick(r.At.IsZero(), "", " at "+screen.LocalTime(r.At))
		o.Line("%s", screen.Clean(text+screen.Pick(r.CID == "" || r.CID == m.CID, "", "; signalbox trace "+r.CID)))
	case m.State == messageapi.MessageRetrying:
		o.Line("retrying: another attempt will follow")
	case m.State == messageapi.MessageApproval:
		o.Line("to approve or decline: signalbox todo")
	case m.Outcome != messageapi.OutcomeDone && !m.Batch:
		if m.Input || m.Channel != "" && m.Source != "" {
			o.Line("to resend:   signalbox messages resend %s", m.ID)
		}
		if m.State == messageapi.MessageFailed {
			o.Line("to discard:  signalbox messages discard %s", m.ID)
		}
	}
}

func showMessage(o *screen.Screen, m messageapi.Message) {
	name := messageName(m)
	outcome := o.Paint(outcomeStyle(m.Outcome), m.Outcome) + " after"
	if m.Undelivered != "" {
		outcome = o.Paint(deliveryStyle(m.Undelivered), "queued") + " in"
	} else if m.Outcome == messageapi.OutcomeDone {
		outcome = o.Paint(outcomeStyle(m.Outcome), "completed") + " in"
	}
	o.Line("%s %s %s%s", screen.Clean(name), outcome, screen.FormatMillis(m.TookMS), screen.Pick(m.Status == 0, "", fmt.Sprintf(" with status %d", m.Status)))
	facts := [][2]string{{"time", screen.LocalTime(m.At) + " on " + m.Node}}
	for _, f := range [][2]string{
		{"reason", m.Error},
		{"location", m.Place},
		{"service", m.Service},
		{"targets", targetsText(m)},
		{"version", screen.ShortHash(m.Version)},
		{"channel", m.Channel},
		{"client", strings.TrimSpace(m.User + " " + m.Client)},
		{"keys", keysText(m)},
		{"resend of", m.Resent},
	} {
		if f[1] != "" {
			facts = append(facts, f)
		}
	}
	o.Facts(facts...)
	o.Line("")
}

// showSpans writes a tree: what was done within something stands below it.
func showSpans(o *screen.Screen, t messageapi.Trace) {
	below := map[string][]messageapi.Span{}
	for _, s := range t.Spans {
		below[s.Parent] = append(below[s.Parent], s)
	}
	begin := t.Spans[0].Start
	var rows [][]screen.Cell
	var add func(parent string, depth int)
	add = func(parent string, depth int) {
		for _, s := range below[parent] {
			after := float64(s.Start.Sub(begin).Microseconds()) / 1000
			rows = append(rows, screen.Row(
				screen.Styled(screen.StyleIf(s.Code != "", screen.Red), strings.Repeat("  ", depth)+label(s)), s.Node, screen.Millis(after), screen.Millis(s.TookMS), screen.OrDash(cmp.Or(s.Place, s.Code)),
			))
			if s.ID != "" && depth < 40 { // the empty ID is the parent of the roots
				add(s.ID, depth+1)
			}
		}
	}
	add("", 0)
	o.Table([]string{"STEP", "NODE", "OFFSET", "DURATION", "ERROR"}, rows)
}

// maxCellBytes is the length at which a table truncates business keys and the target of an outgoing call.
const maxCellBytes = 80

// label names what was done.
func label(s messageapi.Span) string {
	switch s.Kind {
	case "message":
		return s.Name
	case "queue":
		return "queued " + s.Name
	case "security":
		return "authentication"
	case "input":
		return "read body"
	case "hop":
		return "forwarded to " + s.Name
	case "outgoing":
		return strings.TrimSpace(s.Name+" "+s.Operation+" "+textlimit.Bytes(s.Target, maxCellBytes)) + screen.Pick(s.Result == "", "", " → "+s.Result)
	}
	return s.Name
}
