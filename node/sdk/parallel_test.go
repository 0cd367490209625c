package sdk_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestParallel(t *testing.T) {
	var arrived sync.WaitGroup
	arrived.Add(4)
	together := func(result string, err error) service.Operation {
		return func(context.Context, *service.Call, json.RawMessage) (any, error) {
			arrived.Done()
			arrived.Wait()
			return json.RawMessage(result), err
		}
	}
	fakes := sdktest.Fakes{
		"http.request": together(`{"status":201,"headers":{"a":"b"}}`, nil), "sql.query": together(`{"rows":[{"n":1}]}`, nil),
		"sql.exec": together("", sdk.Errorf(http.StatusConflict, "sql_failed", "duplicate")), "file.delete": together("true", nil),
	}
	quote := mustFunc(t, "quote", func(_ *sdk.Ctx, in *rate) (*rate, error) { return &rate{Rate: 2 * in.Rate}, nil })
	gather := mustFunc(t, "gather", func(c *sdk.Ctx, _ *struct{}) (*string, error) {
		response, rows := sdk.PendingHTTP("crm", sdk.HTTPRequest{Path: "/"}), sdk.PendingSQLQuery("erp", "select 1", nil)
		changed, deleted := sdk.PendingSQLExec("erp", "insert", nil), sdk.PendingOperation[bool]("file.delete", map[string]string{"path": "a"})
		quoted := sdk.PendingInvoke[rate]("quote", rate{Rate: 2})
		if err := c.Parallel(response, rows, changed, deleted, quoted); err != nil {
			return nil, err
		}
		return new(fmt.Sprintln(response.Value.Status, response.Value.Headers, rows.Value, service.AsError(changed.Err).Code, deleted.Value, quoted.Value.Rate)), nil
	})
	var got string
	if err := sdktest.New(t, fakes, quote, gather).Invoke("gather", struct{}{}, &got); err != nil || got != "201 map[a:[b]] [map[n:1]] sql_failed true 4\n" {
		t.Errorf("gather = %q, %v", got, err)
	}
}

type panicsWhenEncoded struct{}

func (panicsWhenEncoded) MarshalJSON() ([]byte, error) { panic("broken") }

func TestParallelFailures(t *testing.T) {
	for code, calls := range map[string][]sdk.ParallelCall{
		service.CodeTooLarge:  slices.Repeat([]sdk.ParallelCall{sdk.PendingInvoke[int]("x", nil)}, 65),
		service.CodeArguments: {sdk.PendingOperation[any]("respond", nil)},
		service.CodeInternal:  {sdk.PendingInvoke[int]("x", panicsWhenEncoded{})},
	} {
		s := mustFunc(t, "s", func(c *sdk.Ctx, in *struct{}) (*struct{}, error) { return in, c.Parallel(calls...) })
		if err := sdktest.New(t, nil, s).Invoke("s", struct{}{}, nil); err == nil || service.AsError(err).Code != code {
			t.Errorf("got %v, want %s", err, code)
		}
	}
}
