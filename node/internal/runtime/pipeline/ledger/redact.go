package ledger

import (
	"maps"
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/telemetry/messagelog"
)

// redactedKeys returns the business keys whose path has a redacted field.
func (l *Ledger) redactedKeys(channel string, paths map[string]string) (names []string) {
	isRedacted := func(s model.Segment) bool { return l.cfg.Messages().Redacts(channel, s.Name) }
	for name, text := range paths {
		if path, err := model.ParsePath(text); err != nil || slices.ContainsFunc(path, isRedacted) {
			names = append(names, name)
		}
	}
	return names
}

// withoutRedactedKeys returns a copy of a commit that lacks those business keys.
func (l *Ledger) withoutRedactedKeys(a *attempt, in store.Commit) store.Commit {
	in.Keys = store.OutcomeKeys{Written: a.unredactedAll(in.Keys.Written), Skipped: a.unredactedAll(in.Keys.Skipped), Unprocessed: a.unredactedAll(in.Keys.Unprocessed)}
	in.Rejected = l.redactRejections(a, in.Rejected)
	if in.End != nil && len(in.End.Records) > 0 {
		end := *in.End
		end.Records, in.End = l.redactRejections(a, end.Records), &end
	}
	return in
}

func (l *Ledger) redactRejections(a *attempt, rejected []store.Rejection) []store.Rejection {
	rejected = slices.Clone(rejected)
	for i := range rejected {
		r := &rejected[i]
		r.Keys = a.unredacted(r.Keys)
		if r.Stage == "source" && len(r.Missing) == 0 && l.cfg.Messages().Redacts(a.origin.Channel, messagelog.UnparsedField) {
			r.Keys = nil // its values can be in the wrong columns
		}
	}
	return rejected
}

func (a *attempt) unredactedAll(all store.RoutedKeys) store.RoutedKeys {
	if len(a.redactedKeys) == 0 {
		return all
	}
	visible := store.RoutedKeys{}
	for route, keys := range all {
		visible[route] = a.unredacted(keys)
	}
	return visible
}

func (a *attempt) unredacted(keys store.Keys) store.Keys {
	if len(a.redactedKeys) == 0 {
		return keys
	}
	keys = maps.Clone(keys)
	for _, name := range a.redactedKeys {
		delete(keys, name)
	}
	return keys
}
