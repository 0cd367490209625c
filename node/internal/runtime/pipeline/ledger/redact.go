package ledger

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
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

// removeRedactedKeys modifies the business keys of a commit.
func (l *Ledger) removeRedactedKeys(a *attempt, in commitArgs) {
	all, invalid := []keys{in.Keys.Written, in.Keys.Skipped, in.Keys.Unprocessed}, in.Rejected
	if in.End != nil {
		invalid = slices.Concat(invalid, in.End.Records)
	}
	for _, r := range invalid {
		if r.Stage == "source" && len(r.Missing) == 0 && l.cfg.Messages().Redacts(a.origin.Channel, messagelog.UnparsedField) {
			clear(r.Keys) // its values can be in the wrong columns
		}
		all = append(all, r.Keys)
	}
	for _, name := range a.redactedKeys {
		for _, k := range all {
			delete(k, name)
		}
	}
}
