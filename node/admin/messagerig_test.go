package admin_test

import (
	"context"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
)

// messages has one message with the id "known", whose input can be read. Only IDs that
// start with "m" can be resent.
type messages struct{ MessagesInterfaces }

func (messages) List(_ context.Context, q messageapi.MessageQuery, permission content.Permission) (messageapi.Messages, error) {
	out := messageapi.Messages{Items: []messageapi.Message{}, Coverage: api.Coverage{Nodes: 1, Of: 1, Missing: []string{}}}
	if permission.Granted() && q.Search == "name=Ada" || q.CID == "cid-known" || q.Unresolved {
		out.Items = append(out.Items, messageapi.Message{ID: "known", CID: "cid-known", Outcome: "failed"})
	}
	return out, nil
}

func (messages) Discarded(context.Context, []string) map[string]bool { return nil }

func (messages) Groups(context.Context, messageapi.FailureGroupQuery) (messageapi.FailureGroups, error) {
	return messageapi.FailureGroups{Items: []messageapi.FailureGroup{}, Coverage: api.Coverage{Nodes: 1, Of: 1, Missing: []string{}}}, nil
}

// trials succeeds without running any code.
type trials struct{ *rehearse.Runner }

func (trials) Run(context.Context, deploy.Source, string, bool, content.Permission) (trialapi.Trial, error) {
	return trialapi.Trial{Outcome: "done"}, nil
}

func (trials) Call(context.Context, deploy.Source, *service.Call, bool) (trialapi.Trial, error) {
	return trialapi.Trial{Outcome: "done"}, nil
}

func (messages) Content(_ context.Context, id string, _ content.Permission) (messageapi.MessageContent, error) {
	if id != "known" {
		return messageapi.MessageContent{}, odb.Errorf(odb.NotFound, "find message", id, "it is not there")
	}
	return messageapi.MessageContent{Input: &messageapi.Content{Type: "application/json", Size: 14, Text: `{"name":"Ada"}`}}, nil
}

func (messages) Trace(_ context.Context, cid string) (messageapi.Trace, error) {
	return messageapi.Trace{CID: cid, Messages: []messageapi.Message{}, Spans: []messageapi.Span{}}, nil
}

func (messages) Resend(_ context.Context, in messageapi.Resend, account string, _ content.Permission) (messageapi.ResentMessages, error) {
	out := messageapi.ResentMessages{Items: []messageapi.Resent{}}
	for _, id := range in.IDs {
		r := messageapi.Resent{ID: id, Outcome: "skipped", Error: account + " cannot send it"}
		if strings.HasPrefix(id, "m") && !in.DryRun {
			r = messageapi.Resent{ID: id, CID: "new-" + id, Outcome: "done"}
		}
		out.Items = append(out.Items, r)
	}
	return out, nil
}

func (messages) Discard(_ context.Context, in messageapi.Discard, _ string, _ content.Permission) (messageapi.DiscardedMessages, error) {
	out := messageapi.DiscardedMessages{Items: []messageapi.Discarded{}}
	for _, id := range in.IDs {
		d := messageapi.Discarded{ID: id, Outcome: "skipped", Error: "no node has it"}
		if id == "known" {
			d = messageapi.Discarded{ID: id, Outcome: "discarded"}
		}
		out.Items = append(out.Items, d)
	}
	return out, nil
}

func (messages) Timeline(_ context.Context, key string) (messageapi.Timeline, error) {
	return messageapi.Timeline{Key: key, Messages: []messageapi.Message{}, Calls: []messageapi.Span{}}, nil
}
