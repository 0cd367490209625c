package service_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"signalbox.internal/node/service"
)

func failedWith(code, details string) *service.Error {
	return &service.Error{Code: code, Details: json.RawMessage(details)}
}

func TestOutcomeUnknown(t *testing.T) {
	sent := failedWith(service.CodeOutgoing, `{"sent":true}`)
	for err, want := range map[error]bool{
		errors.New("invalid"):                              false,
		failedWith("own", `"text"`):                        false,
		failedWith(service.CodeTimeout, `{"sent":false}`):  false,
		failedWith(service.CodeTimeout, `{}`):              true,
		failedWith("kv.unknown", `{"outcome":"unknown"}`):  true,
		fmt.Errorf("pay: %w", sent):                        true,
		fmt.Errorf("pay: %w", context.DeadlineExceeded):    true,
		errors.Join(failedWith("own", `{}`), sent):         true,
		&service.Error{Code: "own", Cause: sent}:           true,
		&service.Error{Code: "own", Cause: errors.New("")}: false,
	} {
		if got := service.OutcomeUnknown(err); got != want {
			t.Errorf("OutcomeUnknown(%v) = %t", err, got)
		}
	}
}

func TestMayHaveEffect(t *testing.T) {
	constraint := failedWith(service.CodeSQL, `{"sqlstate":"23505"}`)
	for _, tc := range []struct {
		op, args, result string
		err              error
		want             bool
	}{
		{"http.request", `{}`, `{"status":200}`, nil, false},
		{"http.request", `{"json":1}`, `{"status":200}`, nil, true},
		{"http.request", `{"method":"PUT"}`, `{"status":503}`, nil, true},
		{"http.request", `{"method":"POST"}`, `{"status":422}`, nil, false},
		{"http.request", `{"method":"POST"}`, ``, failedWith(service.CodeOutDown, `{}`), false},
		{"http.request", `{"method":"POST"}`, ``, failedWith(service.CodeOutDown, `{"outcome":"unknown"}`), true},
		{"http.request", `{"method":"POST"}`, ``, errors.New("panic"), true},
		{"http.request", `{"method":"GET"}`, ``, failedWith(service.CodeTooLarge, `{"sent":true}`), true},
		{"sql.query", `{"sql":"-- open\n SELECT count(*), updated FROM t WHERE id IN (1)"}`, ``, nil, false},
		{"sql.one", `{"sql":"select pay(:id)"}`, ``, nil, true},
		{"sql.one", `{"sql":"select * from bank.\"Pay\" (1)"}`, ``, nil, true},
		{"sql.query", `{"sql":"with d as (delete from t returning id) select id from d"}`, ``, nil, true},
		{"sql.exec", `{"sql":"insert into t values (1)"}`, ``, constraint, false},
		{"sql.exec", `{"sql":"call pay(1)"}`, ``, constraint, true},
		{"sql.one", `{"sql":"update t set n = 1 returning id"}`, ``, failedWith(service.CodeSQL, `{"many_rows":true}`), true},
		{"sql.transaction", `{"statements":[{"sql":"select 1"},{"sql":"delete from t"}]}`, ``, nil, true},
		{"sql.transaction", `{"statements":[{"sql":"select 1"},{"sql":"delete from t"}]}`, ``, constraint, false},
		{"file.read", `{}`, ``, nil, false},
		{"file.write", `{}`, ``, failedWith("file_failed", `{"reason":"exists"}`), false},
		{"file.write", `{}`, ``, failedWith("file_failed", `{"reason":"not_found"}`), true},
		{"file.move", `{}`, ``, failedWith("file_failed", `{"reason":"not_found"}`), false},
		{"kv.increment", `{}`, `1`, nil, false},
		{"kv.increment", `{}`, ``, failedWith("kv.unknown", `{"outcome":"unknown"}`), true},
		{"ldap.search", `{}`, `{}`, nil, false},
		{"redis.command", `{"command":"GET"}`, `1`, nil, false},
		{"redis.command", `{"command":"INCR"}`, `1`, nil, true},
		{"http.request", `{"query":{"_method":"DELETE"}}`, `{"status":200}`, nil, true},
		{"sql.exec", `{"sql":"delete from t","transaction":"1"}`, ``, nil, false},
		{"sql.commit", `{"transaction":"1"}`, ``, nil, false},
		{"added.later", `{}`, ``, nil, true},
		{"mail.send", `{}`, ``, nil, true},
		{"soap.call", `{}`, `{"status":200}`, nil, true},
		{"soap.call", `{}`, ``, failedWith(service.CodeOutgoing, `{"sent":true,"fault":{"code":"Client.Stock"}}`), false},
		{"soap.call", `{}`, ``, failedWith(service.CodeOutgoing, `{"fault":{"code":"Sender"}}`), false},
		{"soap.call", `{}`, ``, failedWith(service.CodeOutgoing, `{"sent":true,"fault":{"code":"Server"},"rejected":true}`), false},
		{"soap.call", `{}`, ``, failedWith(service.CodeOutgoing, `{"sent":true,"fault":{"code":"Server","subcodes":["Client"]}}`), true},
		{"soap.call", `{}`, ``, failedWith(service.CodeOutgoing, `{"sent":true,"fault":{"code":"ClientDatabase"}}`), true},
	} {
		if got := service.MayHaveEffect(tc.op, []byte(tc.args), []byte(tc.result), tc.err); got != tc.want {
			t.Errorf("%s %s with %s, %v: %t", tc.op, tc.args, tc.result, tc.err, got)
		}
	}
}
