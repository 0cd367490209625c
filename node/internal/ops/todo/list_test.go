package todo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

var start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func constant[T any](value T, err error) func(context.Context) (T, error) {
	return func(context.Context) (T, error) { return value, err }
}

// emptySources returns stores without items, which all fail with err.
func emptySources(t *testing.T, err error) Sources {
	t.Helper()
	spec := `{"engine": "typescript", "package": "stock", "hash": "` + strings.Repeat("a", 64) + `"}`
	snap, snapErr := odb.NewSnapshot(1, []odb.Definition{{ID: "1", Kind: "service", Name: "stock.run", Spec: []byte(spec)}})
	if snapErr != nil {
		t.Fatal(snapErr)
	}
	return Sources{
		UnconfirmedKeys: func(context.Context) (map[string]integrationapi.UnconfirmedKeys, error) { return nil, err },
		Cluster:         "acme",
		Snapshot:        func() *odb.Snapshot { return snap },
		Mask:            strings.NewReplacer("s3cret", "•••").Replace,
		CountRuns:       func(context.Context, ...odb.WorkflowState) ([]odb.WorkflowCount, error) { return nil, err },
		Outcomes: func(context.Context, int, content.Permission) (outcomes.Unknown, error) {
			return outcomes.Unknown{}, err
		},
		ShowRun: func(context.Context, string, string, content.Permission) (workflowapi.WorkflowRunDetail, error) {
			return workflowapi.WorkflowRunDetail{}, err
		},
		RestoredAt:    constant(time.Time{}, err),
		FailureGroups: func(context.Context) messageapi.FailureGroups { return messageapi.FailureGroups{} },
		Subscriptions: constant([]topicapi.Subscription{}, nil),
		CountLetters:  constant(map[string]int64{}, err),
		ChangedInputs: constant(map[string]integrationapi.ChangedInput{}, err),
		Removals: func(context.Context, content.Permission) (map[string]integrationapi.Removal, map[string]integrationapi.WithheldRemoval, error) {
			return nil, nil, err
		},
		ClusterPause: func() *pauseapi.ClusterPause { return nil },
		JobStates:    constant([]odb.JobState{}, err),
		JobRuns:      func(context.Context, odb.RunQuery) ([]odb.Run, error) { return nil, err },
		Settings:     func(context.Context, *odb.Snapshot) ([]adoption.Setting, error) { return nil, err },
		Backups:      constant([]backupapi.BackupSchedule{}, err),
		JoinRequests: constant([]odb.JoinRequest{}, err),

		SettledWithoutResult: func(context.Context, messageapi.Message, int) ([]outcomeapi.OnceRecord, error) { return nil, err },
	}
}

func (s *Sources) setGroups(groups messageapi.FailureGroups) {
	s.FailureGroups = func(context.Context) messageapi.FailureGroups { return groups }
}

func (s *Sources) setCounts(counts ...odb.WorkflowCount) {
	s.CountRuns = func(_ context.Context, states ...odb.WorkflowState) ([]odb.WorkflowCount, error) {
		return slices.DeleteFunc(slices.Clone(counts), func(c odb.WorkflowCount) bool { return !slices.Contains(states, c.State) }), nil
	}
}

// wantItems compares the list for an administrator, each item as "KIND ACTION SUBJECT COUNT".
func wantItems(t *testing.T, s Sources, want ...string) []todoapi.TodoItem {
	t.Helper()
	list := s.List(t.Context(), odb.Admin, content.Permission{})
	var got []string
	for _, item := range list.Items {
		got = append(got, fmt.Sprintf("%s %s %s %d", item.Kind, item.Action, item.Subject, item.Count))
	}
	if !slices.Equal(got, want) || len(list.Incomplete) > 0 {
		t.Fatalf("items %q with gaps %v, want %q", got, list.Incomplete, want)
	}
	return list.Items
}

func TestRoleOfRejectedRecordsFollowsTheirAction(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]struct {
		action string
		role   odb.Role
	}{"column_type_differs": {"edit", odb.Developer}, "not_number": {"correct", odb.Operator}} {
		s := emptySources(t, nil)
		s.CountLetters = constant(map[string]int64{deadletter.RecordOwner("stock"): 1}, nil)
		s.EachLetter = func(_ context.Context, _ deadletter.Query, visit func(deadletter.Letter) bool) error {
			visit(deadletter.Letter{Service: "stock.run", At: start, Record: &deadletter.Record{Integration: "stock", Cause: base.NewCause(code)}})
			return nil
		}
		if got := wantItems(t, s, "rejected_records "+want.action+" stock 1")[0].Role; got != want.role {
			t.Errorf("%s: role %s, want %s", code, got, want.role)
		}
	}
}

func TestUnreadableStoresAreGaps(t *testing.T) {
	t.Parallel()
	s := emptySources(t, errors.New("cannot reach db:s3cret"))
	s.ClusterPause = func() *pauseapi.ClusterPause { return &pauseapi.ClusterPause{Paused: true, Waiting: 3} }
	s.setGroups(messageapi.FailureGroups{Coverage: api.Coverage{Missing: []string{"node-2"}}})
	list := s.List(t.Context(), odb.Admin, content.Permission{})
	var got []string
	for _, gap := range list.Incomplete {
		got = append(got, gap.Source)
	}
	want := []string{"integrations", "jobs", "join_requests", "messages", "outcomes", "pauses", "settings", "workflows"}
	if !slices.Equal(got, want) || len(list.Items) != 1 || strings.Contains(fmt.Sprint(list), "s3cret") {
		t.Errorf("got %+v, want the pause, no secret, and the gaps %q", list, want)
	}
	for _, partial := range []messageapi.FailureGroups{{Partial: true}, {Total: 1}} {
		s = emptySources(t, nil)
		s.setGroups(partial)
		if list := s.List(t.Context(), odb.Viewer, content.Permission{}); len(list.Incomplete) != 1 {
			t.Errorf("the groups %+v leave the gaps %v, want one", partial, list.Incomplete)
		}
	}
}

func TestViewerGetsOnlyCounts(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	group := func(cause string, count int) messageapi.FailureGroup {
		return messageapi.FailureGroup{Cause: cause, Count: count, First: start, Sample: messageapi.Message{Service: "save", Error: "no customer MARK", Status: 502}}
	}
	s.setGroups(messageapi.FailureGroups{Items: []messageapi.FailureGroup{group("MARK1", 2), group("MARK2", 3)}})
	s.JoinRequests = constant([]odb.JoinRequest{{Name: "MARK", State: odb.JoinWaiting}}, nil)
	list := s.List(t.Context(), odb.Viewer, content.Permission{})
	text, err := json.Marshal(list)
	if err != nil || strings.Contains(string(text), "MARK") || len(list.Items) != 1 || list.Items[0].Count != 5 {
		t.Errorf("a viewer got %s, %v; want one item that counts 5", text, err)
	}
}

func TestListIsBoundedAndOrdered(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	var counts []odb.WorkflowCount
	for i := range todoapi.MaxItems + 5 {
		status := odb.WorkflowStatus{Workflow: fmt.Sprint("flow", i), State: odb.WorkflowFailed}
		counts = append(counts, odb.WorkflowCount{WorkflowStatus: status, Runs: 1, Oldest: start.Add(-time.Duration(i))})
	}
	s.setCounts(counts...)
	s.ListRuns = func(context.Context, workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error) {
		return api.List[workflowapi.WorkflowRun]{Items: make([]workflowapi.WorkflowRun, 50)}, nil
	}
	s.JoinRequests = constant([]odb.JoinRequest{{Name: "node-7", State: odb.JoinWaiting, Asked: start, Expires: start.Add(time.Hour)}}, nil)
	list := s.List(t.Context(), odb.Admin, content.Permission{})
	if len(list.Items) != todoapi.MaxItems || list.Omitted != 6 {
		t.Fatalf("%d items and %d omitted, want %d and 6", len(list.Items), list.Omitted, todoapi.MaxItems)
	}
	if first, second := list.Items[0], list.Items[1]; first.Subject != "node-7" || second.Subject != "flow204" || len(second.Runs) != todoapi.MaxEntries {
		t.Errorf("the list starts with %s and %s with %d runs, want the deadline, then the oldest", first.Subject, second.Subject, len(second.Runs))
	}
}

func TestPausedClusterIsFirst(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	s.ClusterPause = func() *pauseapi.ClusterPause {
		return &pauseapi.ClusterPause{Paused: true, Since: start.Add(time.Minute)}
	}
	s.JoinRequests = constant([]odb.JoinRequest{{Name: "node-7", State: odb.JoinWaiting, Asked: start, Expires: start.Add(time.Hour)}}, nil)
	if items := s.List(t.Context(), odb.Admin, content.Permission{}).Items; len(items) != 2 || items[0].Kind != todoapi.KindPaused {
		t.Errorf("got %+v, want the pause before the deadline", items)
	}
}

func TestOldestApprovalIsListedAmongMany(t *testing.T) {
	t.Parallel()
	const total = 3 * maxRunsRead
	s := emptySources(t, nil)
	status := odb.WorkflowStatus{Workflow: "buy", State: odb.WorkflowWaiting, Step: "yes,no", Reason: workflow.ReasonApproval}
	s.setCounts(odb.WorkflowCount{WorkflowStatus: status, Runs: total, Oldest: start})
	s.Approvals = func(_ context.Context, q odb.WorkflowQuery, _ content.Permission) (found []workflow.Approval, _ error) {
		for i := total - 1; i >= 0 && len(found) < q.Limit; i-- {
			if at := start.Add(time.Duration(i) * time.Second); q.AfterStarted.IsZero() || at.Before(q.AfterStarted) {
				run := workflowapi.WorkflowRunRef{Workflow: "buy", ID: fmt.Sprint(i)}
				found = append(found, workflow.Approval{Run: run, Text: "Use s3cret?", Signals: []string{"yes", "no"}, Since: at, Due: at.Add(time.Hour)})
			}
		}
		return found, nil
	}
	item := wantItems(t, s, "approval approve buy 1500")[0]
	if !item.Due.Equal(start.Add(time.Hour)) || len(item.Runs) != todoapi.MaxEntries || item.Runs[0].ID != "0" || item.Runs[0].Ask != "Use •••?" {
		t.Errorf("got %+v, want the oldest run first, with its deadline and a masked question", item)
	}
}

// unknownOutcomes returns a ledger with one unknown outcome, on which the message "held" of the service pay has failed.
func unknownOutcomes(t *testing.T) *outcomes.Store {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	details := `{"at": "2020-01-01T00:00:00Z", "messages": [{"identity": "1", "cid": "held", "service": "pay"}]}`
	lost := odb.Once{Key: "pay/1", Holder: "node attempt pay held", State: odb.OnceLost, Answer: []byte(details)}
	if err := db.ChangeOnces(t.Context(), []odb.OnceChange{{To: lost}}); err != nil {
		t.Fatal(err)
	}
	return outcomes.New(outcomes.Config{ODB: db, Now: time.Now, Log: slog.New(slog.DiscardHandler)})
}

func TestMessagesOfAnOutcomeAreNotListedAgain(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	s.Outcomes = unknownOutcomes(t).Unknown
	held, other := messageapi.Message{CID: "held", Service: "pay", Cause: "timeout"}, messageapi.Message{CID: "other", Service: "pay", Cause: "timeout"}
	s.setGroups(messageapi.FailureGroups{Items: []messageapi.FailureGroup{{Cause: "timeout", Count: 1, Sample: held}}})
	wantItems(t, s, "outcome settle pay 1")

	s.ListMessages = func(context.Context, messageapi.MessageQuery, content.Permission) (messageapi.Messages, error) {
		return messageapi.Messages{Items: []messageapi.Message{held, other}}, nil
	}
	for _, sample := range []messageapi.Message{held, other} {
		s.setGroups(messageapi.FailureGroups{Items: []messageapi.FailureGroup{{Cause: "timeout", Count: 2, First: start, Sample: sample}}})
		item := wantItems(t, s, "outcome settle pay 1", "failed_messages resend pay 1")[1]
		if len(item.Messages) != 1 || item.Messages[0].CID != "other" {
			t.Errorf("with the sample %s, the messages are %+v, want only the other", sample.CID, item.Messages)
		}
	}
}

func TestReadOnlyConnectionNeedsNoCodeChange(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	sample := messageapi.Message{Service: "set", Code: service.CodeArguments}
	s.setGroups(messageapi.FailureGroups{Items: []messageapi.FailureGroup{{Cause: "arguments", Count: 1, Sample: sample}}})
	wantItems(t, s, "failed_messages fix set 1")

	sample.Diagnosis = base.NewCause(base.CauseConnectionReadOnly)
	s.setGroups(messageapi.FailureGroups{Items: []messageapi.FailureGroup{{Cause: "arguments", Count: 1, Sample: sample}}})
	wantItems(t, s, "failed_messages resend set 1")
}

func TestRecordsOfAChangedInputAreNotListedAgain(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	const total = 2 * maxRecordsRead
	s.CountLetters = constant(map[string]int64{deadletter.RecordOwner("stock"): total, "a channel": 7}, nil)
	s.EachLetter = func(_ context.Context, _ deadletter.Query, visit func(deadletter.Letter) bool) error {
		for i, proceed := 0, true; i < total && proceed; i++ {
			record := &deadletter.Record{Integration: "stock"}
			if i >= 3 {
				record.Missing = []string{"Qty"}
			}
			proceed = visit(deadletter.Letter{Service: "stock.run", At: start.Add(time.Duration(i)), Record: record})
		}
		return nil
	}
	wantItems(t, s, "rejected_records correct stock 2000")
	change := integrationapi.ChangedInput{Missing: []string{"Qty"}, At: start.Add(time.Hour)}
	s.ChangedInputs = constant(map[string]integrationapi.ChangedInput{"stock.run": change, "deleted.run": change}, nil)
	wantItems(t, s, "rejected_records correct stock 3", "changed_input edit stock 1997")
}
