package todo

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

const (
	// maxRecordsRead is how many rejected records of an integration are compared with its changed input.
	maxRecordsRead = 1000
	// codeInvalidRecord is the error code of an input that an integration rejects as a whole.
	codeInvalidRecord = "invalid_record"
)

// addIntegrations adds one item for each changed input, and one for each integration's other rejected records.
func (l *listing) addIntegrations(ctx context.Context) error {
	changed, changedErr := l.changedInputs(ctx)
	err := l.addRejectedRecords(ctx, changed)
	for _, item := range changed {
		l.add(*item, "")
	}
	return cmp.Or(changedErr, err)
}

// changedInputs returns items without a count, by service.
func (l *listing) changedInputs(ctx context.Context) (map[string]*todoapi.TodoItem, error) {
	changes, err := l.ChangedInputs(ctx)
	items := map[string]*todoapi.TodoItem{}
	for name, change := range changes {
		spec, deployed := odb.Find[*odb.ServiceSpec](l.Snapshot(), "service", name)
		if !deployed {
			continue
		}
		items[name] = &todoapi.TodoItem{
			Kind:    todoapi.KindChangedInput,
			Subject: spec.Package,
			Since:   change.At,
			Action:  todoapi.ActionEdit,
			Role:    odb.Developer,
			Service: name,
			Input:   &todoapi.TodoInput{ID: change.Input, File: change.File, Missing: change.Missing, Edited: change.Edited},
		}
		if change.AfterEdit && !change.Edited {
			items[name].Reason = todoapi.InputEdited
		}
	}
	return items, err
}

func (l *listing) addRejectedRecords(ctx context.Context, changed map[string]*todoapi.TodoItem) error {
	counts, err := l.CountLetters(ctx)
	if err != nil {
		return err
	}
	owners := slices.DeleteFunc(slices.Sorted(maps.Keys(counts)), func(id string) bool { return !deadletter.IsRecordOwner(id) || deadletter.IsClosedOwner(id) })
	listed := min(len(owners), todoapi.MaxItems)
	l.omit(len(owners) - listed)
	for _, owner := range owners[:listed] {
		if deadletter.IsApprovalOwner(owner) {
			err = l.addWaitingRecordsOf(ctx, owner, counts[owner])
		} else {
			err = l.addRecordsOf(ctx, owner, counts[owner], changed)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addRecordsOf adds an integration's rejected records, and counts those that lack fields for its changed input.
// The records that it does not read count like the last one that it does.
func (l *listing) addRecordsOf(ctx context.Context, owner string, count int64, changed map[string]*todoapi.TodoItem) error {
	own := &todoapi.TodoItem{Kind: todoapi.KindRejectedRecords, Action: todoapi.ActionCorrect}
	last := own
	var read, held int64
	restoredAt := l.restoreTime(todoapi.SourceIntegrations)
	unknown, _ := l.unknown() //nolint:errcheck // addOutcomes reports it
	err := l.EachLetter(ctx, deadletter.Query{Owner: owner, Oldest: true}, func(d deadletter.Letter) bool {
		if unknown.HoldsRecord(d.CID) { // settling its mail resends it
			held++
			return held < maxRecordsRead
		}
		record := cmp.Or(d.AsListed().Record, &deadletter.Record{Reason: d.Error}) // it is unreadable
		change := changed[d.Service]
		if change != nil && len(record.Missing) > 0 {
			last = change
		} else {
			last = own
			own.Subject = cmp.Or(record.Integration, own.Subject, l.Cluster)
			own.Service = cmp.Or(d.Service, own.Service)
		}
		if last == own && (!own.Restored || d.At.Before(restoredAt)) {
			own.Records = append(own.Records, recordOf(d, record))
		}
		last.Count++
		last.Since = instant.Earliest(last.Since, d.At)
		if last == own {
			markRestored(own, restoredAt)
		}
		read++
		return read < todoapi.MaxEntries || change != nil && read < maxRecordsRead
	})
	if err != nil || read == 0 {
		return err
	}
	last.Count += max(count-read-held, 0)
	own.Records = own.Records[:min(len(own.Records), todoapi.MaxEntries)]
	own.Action = actionForRecords(own.Records)
	isCorrectable := func(r todoapi.TodoRecord) bool { return !l.rejectsFixedRecipient(ctx, own.Service, r.Cause) }
	if len(own.Records) > 0 && !slices.ContainsFunc(own.Records, isCorrectable) {
		own.Action = todoapi.ActionEdit
	}
	own.Role = roleFor(own.Action)
	if own.Count > 0 {
		l.add(*own, owner)
	}
	return nil
}

func recordOf(d deadletter.Letter, r *deadletter.Record) todoapi.TodoRecord {
	return todoapi.TodoRecord{
		ID: messagelog.LetterID(d), File: r.File, Line: r.Line, Reason: r.Reason, Cause: r.KnownCause(), Held: r.Held, Question: r.Question.API(),
		Keys: messagelog.ListedLetter(d).Keys,
	}
}

// mergeChangedInputs counts the messages that have failed on a changed input for that item, and removes their own.
// Once the integration is edited, the item asks for their resend.
func mergeChangedInputs(items []todoapi.TodoItem) []todoapi.TodoItem {
	out := []todoapi.TodoItem{}
	changed := map[string]int{} // positions in out, by service
	for _, item := range items {
		if item.Kind == todoapi.KindChangedInput {
			changed[item.Service] = len(out)
			out = append(out, item)
		}
	}
	for _, item := range items {
		i, hasChanged := changed[item.Service]
		switch {
		case item.Kind == todoapi.KindChangedInput:
		case hasChanged && IsOptional(item): // the earlier input has the former fields
		case hasChanged && item.Failure != nil && item.Failure.Sample.Code == codeInvalidRecord:
			out[i].Count += item.Count
			out[i].Since = instant.Earliest(out[i].Since, item.Since)
		default:
			out = append(out, item)
		}
	}
	for _, i := range changed {
		if out[i].Input.Edited && out[i].Count > 0 {
			out[i].Action, out[i].Role = todoapi.ActionResend, odb.Operator
		}
		out[i].Count = max(out[i].Count, 1) // a synchronous caller's input leaves no unresolved message
	}
	return out
}
