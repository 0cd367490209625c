package admin_test

import (
	"context"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// messages has one message with the id "known", whose input can be read. Only IDs that
// start with "m" can be resent.
type messages struct{ MessagesInterfaces }

func (messages) List(_ context.Context, q client.MessageQuery, permission content.Permission) (client.Messages, error) {
	out := client.Messages{Items: []client.Message{}, Coverage: client.Coverage{Nodes: 1, Of: 1, Missing: []string{}}}
	if permission.Granted() && q.Search == "name=Ada" || q.CID == "cid-known" || q.Unresolved {
		out.Items = append(out.Items, client.Message{ID: "known", CID: "cid-known", Outcome: "failed"})
	}
	return out, nil
}

func (messages) Groups(context.Context, client.FailureGroupQuery) (client.FailureGroups, error) {
	return client.FailureGroups{Items: []client.FailureGroup{}, Coverage: client.Coverage{Nodes: 1, Of: 1, Missing: []string{}}}, nil
}

// trials succeeds without running any code.
type trials struct{ *rehearse.Runner }

func (trials) Run(context.Context, deploy.Source, string, bool, content.Permission) (client.Trial, error) {
	return client.Trial{Outcome: "done"}, nil
}

func (trials) Call(context.Context, deploy.Source, *service.Call, bool) (client.Trial, error) {
	return client.Trial{Outcome: "done"}, nil
}

func (messages) Content(_ context.Context, id string, _ content.Permission) (client.MessageContent, error) {
	if id != "known" {
		return client.MessageContent{}, odb.Errorf(odb.NotFound, "find message", id, "it is not there")
	}
	return client.MessageContent{Input: &client.Content{Type: "application/json", Size: 14, Text: `{"name":"Ada"}`}}, nil
}

func (messages) Trace(_ context.Context, cid string) (client.Trace, error) {
	return client.Trace{CID: cid, Messages: []client.Message{}, Spans: []client.Span{}}, nil
}

func (messages) Resend(_ context.Context, in client.Resend, account string, _ content.Permission) (client.ResentMessages, error) {
	out := client.ResentMessages{Items: []client.Resent{}}
	for _, id := range in.IDs {
		r := client.Resent{ID: id, Outcome: "skipped", Error: account + " cannot send it"}
		if strings.HasPrefix(id, "m") && !in.DryRun {
			r = client.Resent{ID: id, CID: "new-" + id, Outcome: "done"}
		}
		out.Items = append(out.Items, r)
	}
	return out, nil
}

func (messages) Discard(_ context.Context, in client.Discard, _ string, _ content.Permission) (client.DiscardedMessages, error) {
	out := client.DiscardedMessages{Items: []client.Discarded{}}
	for _, id := range in.IDs {
		d := client.Discarded{ID: id, Outcome: "skipped", Error: "no node has it"}
		if id == "known" {
			d = client.Discarded{ID: id, Outcome: "discarded"}
		}
		out.Items = append(out.Items, d)
	}
	return out, nil
}

func (messages) Timeline(_ context.Context, key string) (client.Timeline, error) {
	return client.Timeline{Key: key, Messages: []client.Message{}, Calls: []client.Span{}}, nil
}
