package app

import (
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/wire/todoapi"
)

func TestTodoItemsAreAnnouncedOnce(t *testing.T) {
	t.Parallel()
	approvals := func(count, newest int64) todoapi.TodoItem {
		return todoapi.TodoItem{ID: "a", Kind: todoapi.KindApproval, Subject: "buy", Count: count, Runs: []todoapi.TodoRun{{Since: time.Unix(newest, 0)}}}
	}
	failures := func(count int64) todoapi.TodoItem {
		return todoapi.TodoItem{ID: "f", Kind: todoapi.KindFailedMessages, Subject: "save", Count: count}
	}
	listOf := func(items ...todoapi.TodoItem) todoapi.TodoList { return todoapi.TodoList{Items: items} }
	steps := []struct {
		name string
		list todoapi.TodoList
		want []string
	}{
		{"the first list", listOf(approvals(1, 1)), nil},
		{"a new item", listOf(approvals(1, 1), failures(1)), []string{"save"}},
		{"more failures with that cause", listOf(approvals(1, 1), failures(9)), nil},
		{"an incomplete list", todoapi.TodoList{Incomplete: []todoapi.TodoGap{{Source: todoapi.SourceMessages}}}, nil},
		{"the same items again", listOf(approvals(1, 1), failures(9)), nil},
		{"one approval replaces another", listOf(approvals(1, 2)), []string{"buy"}},
		{"further approvals", listOf(approvals(30, 3)), []string{"buy"}},
		{"completing one reveals another", listOf(approvals(29, 4)), nil},
		{"a completed item returns", listOf(failures(1)), []string{"save"}},
	}
	var tracker todoTracker
	for _, step := range steps {
		if got := tracker.update(step.list); !slices.Equal(got, step.want) {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
}
