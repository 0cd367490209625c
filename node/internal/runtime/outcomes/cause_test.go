package outcomes

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

func TestEveryWarningHasACause(t *testing.T) {
	s := newStore(openODB(t), t.TempDir())
	for want, d := range map[string]details{
		base.CauseWriteHeld:        {Held: "x", Later: "y"},
		base.CauseVaryingWriteHeld: {Held: "x", AnyValue: true},
		base.CauseWritesOmitted:    {Held: "x", AtEnd: true, AnyValue: true},
		base.CauseWriteOutOfOrder:  {Later: "x"},
		base.CauseOnceShared:       {progress: progress{Shared: true, Partial: true}},
		base.CauseOnceInterrupted:  {progress: progress{Partial: true}},
	} {
		if r := s.describe(odb.Once{Key: "k", State: odb.OnceLost, Answer: d.encode()}); r.Warning == "" || !r.Cause.Is(want) {
			t.Errorf("the warning %q has the cause %+v, want %s", r.Warning, r.Cause, want)
		}
	}
	stored, err := s.Encrypted(t.Context(), odb.Once{Key: "k", State: odb.OnceDone, Answer: []byte(`{"status":503,"headers":{}}`)})
	mustSucceed(t, err)
	r := s.show(t.Context(), stored, content.Permission{})
	if want := base.NewCause(base.CauseRetryableResult, "status", "503"); !reflect.DeepEqual(r.Cause, want) {
		t.Errorf("a stored 503 has the cause %+v", r.Cause)
	}
	if r := s.describe(odb.Once{Key: "k", State: odb.OnceLost}); r.Cause != nil {
		t.Errorf("a record without a warning has the cause %+v", r.Cause)
	}
}

func TestCauseListsTheWrites(t *testing.T) {
	s := newStore(openODB(t), t.TempDir())
	writePins(t.Context(), s, service.WriteUnknown)
	if got, want := listLost(t, s, 1)[0].Cause, base.NewCause(base.CauseWriteOutOfOrder, "writes", "plc 1 = "+pin); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestNoticesOfADecision(t *testing.T) {
	incomplete := fmt.Errorf("%w: %w", errIncomplete, notice(base.NewCause(base.CauseSearchIncomplete, "nodes", "b"), "no response"))
	err := errors.Join(errors.Join(notice(base.NewCause(base.CausePartOfOnce, "key", "k-secret"), "k-secret"), incomplete), errors.New("two\nlines"))
	got := Notices(err, func(s string) string { return strings.ReplaceAll(s, "secret", "*") })
	want := []base.Notice{
		{Text: "k-*", Cause: base.NewCause(base.CausePartOfOnce, "key", "k-*")},
		{Text: incomplete.Error(), Cause: base.NewCause(base.CauseSearchIncomplete, "nodes", "b")},
		{Text: "two\nlines"},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
