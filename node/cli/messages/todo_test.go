package messages

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

func TestTodoOutput(t *testing.T) {
	t.Parallel()
	now := time.Now()
	approval := todoapi.TodoItem{Kind: todoapi.KindApproval, Action: todoapi.ActionApprove, Role: odb.Operator, Subject: "buy", Count: 30, Since: now.Add(-50 * time.Hour)}
	listed := approval
	listed.Service = "buy"
	listed.Runs = []todoapi.TodoRun{
		{ID: "-1", Version: 2, Signals: []string{"yes", "no"}, NeedData: []string{"no"}, Ask: "Pay?\n    signalbox delete\x1b[2J"},
		{ID: "a\x1b", Version: 2, Signals: []string{"yes"}},
	}
	migratable := []todoapi.TodoRun{{ID: "1", Actions: []string{"migrate"}}}
	for name, c := range map[string]struct {
		list          todoapi.TodoList
		want, wantNot []string
	}{
		"empty": {want: []string{"nothing to do"}},
		"incomplete": {
			list:    todoapi.TodoList{Incomplete: []todoapi.TodoGap{{Source: todoapi.SourceMessages, Detail: "no response from node-2"}}},
			want:    []string{"incomplete (messages): no response from node-2"},
			wantNot: []string{"nothing to do"},
		},
		"viewer": {
			list:    todoapi.TodoList{Items: []todoapi.TodoItem{approval}, Omitted: 3},
			want:    []string{"approve buy: 30 approvals, for 2 days", "requires the role operator", "3 further items"},
			wantNot: []string{"signalbox"},
		},
		"reverted": {
			list: todoapi.TodoList{Items: []todoapi.TodoItem{{Kind: todoapi.KindParkedRun, Action: todoapi.ActionFix, Service: "buy", Count: 1, Runs: migratable}}},
			want: []string{"move the runs to it:\n    signalbox workflow migrate buy --all"},
		},
		"mail": {
			list: todoapi.TodoList{Items: []todoapi.TodoItem{{Kind: todoapi.KindOutcome, Count: 1, Outcomes: []outcomeapi.OnceRecord{{Key: "signalbox/mail/1", Kind: "mail"}}}}},
			want: []string{"--content shows its recipients and subject"},
		},
		"users' text": {
			list:    todoapi.TodoList{Items: []todoapi.TodoItem{listed}},
			want:    []string{"signalbox workflow signal --version 2 -- buy -1 yes\n", "--version 2 -d JSON -- buy -1 no\n", "control characters", "and 28 more"},
			wantNot: []string{"\x1b", "\n    signalbox delete"},
		},
	} {
		var out strings.Builder
		todoView{now: now}.show(screen.New(&out, false, 80), c.list)
		for _, text := range c.want {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%s: the output lacks %q:\n%s", name, text, &out)
			}
		}
		for _, text := range c.wantNot {
			if strings.Contains(out.String(), text) {
				t.Errorf("%s: the output has %q:\n%s", name, text, &out)
			}
		}
	}
}

func TestSkippedMessageIsNotCountedAsResent(t *testing.T) {
	t.Parallel()
	if got := countSent([]messageapi.Resent{{Outcome: "skipped"}, {Outcome: "waiting"}, {Outcome: "done"}, {Outcome: "failed"}}); got != 2 {
		t.Errorf("got %d, want 2", got)
	}
}
