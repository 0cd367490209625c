package message

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/peer"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// What a message that is sent again may become beside what any message does.
const (
	skipped = "skipped"
	waiting = "waiting"
)

// The values of [client.Resend.Version].
const (
	versionNow  = "now"
	versionThen = "then"
)

// longestResend is how long one request sends; what it did not come to waits for the next.
const longestResend = 45 * time.Second

// mostResent is how many messages one request may name.
const mostResent = 1000

// Resend sends messages again on behalf of an account, one after the other, the oldest first.
func (l *Log) Resend(ctx context.Context, in client.Resend, by string) (client.ResentMessages, error) {
	const op = "send messages again"
	in.Version = cmp.Or(in.Version, versionNow)
	switch {
	case in.Version != versionNow && in.Version != versionThen:
		return client.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "version is %.50q; now or then is needed", in.Version)
	case (len(in.IDs) > 0) == (in.Query != nil):
		return client.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "either ids or a query is needed")
	case len(in.IDs) > mostResent:
		return client.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "%d ids are given; at most %d are allowed", len(in.IDs), mostResent)
	case len(in.Key) > 100:
		return client.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "the key has %d bytes; at most 100 are allowed", len(in.Key))
	}
	out := client.ResentMessages{Items: []client.Resent{}}
	until := time.Now().Add(longestResend)
	orders := make([]order, 0, len(in.IDs))
	for _, id := range in.IDs {
		if time.Now().After(until) { // it waits, as all do that no time is left for
			orders = append(orders, order{ID: id})
			continue
		}
		named, err := l.named(ctx, id)
		if err != nil {
			return out, err
		}
		orders = append(orders, named...)
	}
	if in.Query != nil {
		found, err := l.selected(ctx, *in.Query)
		if err != nil {
			return out, err
		}
		out.Next, out.Coverage = found.Next, found.Coverage
		orders = l.unsent(ctx, found.Items)
	}
	for i, o := range orders {
		if ctx.Err() != nil || time.Now().After(until) {
			for _, rest := range orders[i:] {
				out.Items = append(out.Items, client.Resent{ID: rest.ID, Outcome: waiting})
			}
			break
		}
		o.Key, o.Version, o.DryRun, o.By = in.Key, in.Version, in.DryRun, by
		if one := l.order(ctx, o); !one.Before {
			out.Items = append(out.Items, one.Resent)
		}
	}
	if in.Query == nil {
		out.Coverage = l.coverage()
	}
	return out, nil
}

// named returns what to send for a name: the message of that id, or those that failed of that
// correlation id.
func (l *Log) named(ctx context.Context, id string) ([]order, error) {
	if _, tag, err := parseID(id); err == nil && l.isOfNode(tag) {
		return []order{{ID: id}}, nil
	}
	found, err := l.selected(ctx, client.MessageQuery{CID: id})
	if err != nil {
		return nil, err
	}
	if orders := l.unsent(ctx, found.Items); len(orders) > 0 {
		return orders, nil
	}
	return []order{{ID: id}}, nil // which tells that there is none
}

// isOfNode reports whether a node of the cluster has messages whose ids end so. Some
// correlation ids look like ids.
func (l *Log) isOfNode(tag string) bool {
	for _, v := range l.cfg.Nodes.Views() {
		if newTag(v.ID) == tag {
			return true
		}
	}
	return tag == l.tag
}

// unsent leaves out what was sent again already, or tried again by its source.
func (l *Log) unsent(ctx context.Context, found []client.Message) (orders []order) {
	for _, m := range found {
		if m.Resent != "" { // the first one stands for all that repeat it
			continue
		}
		if m.Attempt == 0 || !l.triedAgain(ctx, m) {
			orders = append(orders, order{ID: m.ID, Once: true})
		}
	}
	return orders
}

// coverage tells which nodes can be asked.
func (l *Log) coverage() client.Coverage {
	c := client.Coverage{Missing: []string{}}
	for _, v := range l.cfg.Nodes.Views() {
		c.Of++
		if v.Local || v.State == cluster.Up {
			c.Nodes++
		} else {
			c.Missing = append(c.Missing, v.Name)
		}
	}
	return c
}

// selected lists what a query is for. What comes after its first page is not part of it, or
// messages that fail again would never come to an end.
func (l *Log) selected(ctx context.Context, q client.MessageQuery) (client.Messages, error) {
	if len(q.Outcome) == 0 {
		q.Outcome = []string{outcomes[failed]}
	}
	after, end, _ := strings.Cut(q.After, "~")
	if us, err := strconv.ParseInt(end, 36, 64); err == nil {
		q.To = time.UnixMicro(us)
	} else if q.To.IsZero() {
		q.To = l.cfg.Now()
	}
	q.After = after
	found, err := l.page(ctx, question{MessageQuery: q, Oldest: true, Content: true})
	if found.Next != "" {
		found.Next += "~" + strconv.FormatInt(q.To.UnixMicro(), 36)
	}
	return found, err
}

// triedAgain reports whether there was another attempt after a message: that one counts.
func (l *Log) triedAgain(ctx context.Context, m client.Message) bool {
	if m.Transport == scheduled { // each attempt has its own correlation id, the run that of the last
		runs, err := odb.RunsWithCID(ctx, l.cfg.Runs, m.CID)
		return err == nil && len(runs) == 0
	}
	replies, _ := ask(ctx, l, "/messages/trace", client.MessageQuery{CID: m.CID}, l.ownTrace)
	return slices.ContainsFunc(replies, func(r peer.Reply[known]) bool {
		return slices.ContainsFunc(r.Answer.Messages, func(o client.Message) bool { return o.Source == m.Source && o.Attempt > m.Attempt })
	})
}

// order tells the node that has a message to send it again.
type order struct {
	ID      string `json:"id"`
	Key     string `json:"key"`
	Once    bool   `json:"once"` // not if it went well under another key
	Version string `json:"version"`
	DryRun  bool   `json:"dry_run"`
	By      string `json:"by"`
}

// answer is what became of an order.
type answer struct {
	client.Resent
	Before bool `json:"before"` // it had gone well under another key, and once was wanted
}

// order has the node that keeps a message send it.
func (l *Log) order(ctx context.Context, o order) answer {
	_, tag, err := parseID(o.ID)
	if err != nil {
		return orSkipped(answer{}, o, odb.Errorf(odb.NotFound, "find message", o.ID, "that is no id of a message, nor the correlation id of one that failed and was not sent again"))
	}
	if tag == l.tag {
		out, err := l.ownResend(ctx, o)
		return orSkipped(out, o, err)
	}
	for _, v := range l.cfg.Nodes.Views() {
		if newTag(v.ID) != tag {
			continue
		}
		var out answer
		if err := l.cfg.Nodes.Ask(ctx, v, "/messages/resend", o, &out); err != nil {
			return orSkipped(out, o, fmt.Errorf("%s, which has the message, did not answer; whether it was sent again is not known: %w", v.Name, err))
		}
		return out
	}
	return orSkipped(answer{}, o, notFound(o.ID, nil))
}

func orSkipped(out answer, o order, err error) answer {
	if err != nil {
		return answer{Resent: client.Resent{ID: o.ID, Outcome: skipped, Error: err.Error()}}
	}
	return out
}

// ownResend sends a message of this node again, unless that was done before.
func (l *Log) ownResend(ctx context.Context, o order) (answer, error) {
	r, input, _, err := l.get(ctx, o.ID)
	if err != nil {
		return answer{}, err
	}
	if r == nil {
		return answer{}, notFound(o.ID, nil)
	}
	out := answer{Resent: client.Resent{ID: o.ID, Was: r.cid, Service: r.summary.Service, Outcome: skipped}}
	if out.Error = whyNot(r, input); out.Error != "" {
		return out, nil
	}
	if o.DryRun {
		before, err := l.before(r.id, o)
		if before != nil {
			return *before, err
		}
		out.Outcome = waiting
		return out, err
	}
	out.CID = trace.NewCID()
	out.Error = "it was begun; signalbox trace " + out.CID + " tells what became of it"
	var before *answer
	err = l.do(ctx, func() (err error) {
		if before, err = l.before(r.id, o); before == nil && err == nil {
			err = l.remember(r.id, o.Key, out.Resent)
		}
		return err
	})
	switch {
	case err != nil:
		return out, fmt.Errorf("it was not sent, because that cannot be noted: %w", err)
	case before != nil:
		return *before, nil
	}
	ctx = context.WithoutCancel(ctx) // what was begun is not broken off by who asked for it
	l.cfg.Sender.send(ctx, r, input, o.Version == versionThen, &out.Resent)
	if err := l.do(ctx, func() error { return l.remember(r.id, o.Key, out.Resent) }); err != nil {
		l.cfg.Log.WarnContext(ctx, "what became of a message that was sent again cannot be noted", "cid", out.CID, "error", err)
	}
	return out, nil
}

// whyNot says why a message cannot be sent again; empty when it can.
func whyNot(r *record, input []byte) string {
	switch {
	case r.handed:
		return "another node worked on it, and has it"
	case input == nil && r.summary.HasIn:
		return "what went into it was sealed with a key that was forgotten"
	case input == nil:
		return "what went into it was not kept; the definition of the monitoring says of which messages it is"
	case r.summary.Cut:
		return "fields of it were left out when it was kept, as the settings want it; only its sender can send it again"
	}
	return ""
}
