package specwarnings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/wire/revisionapi"
)

// mailNotifierWarnings reports a mail notifier that cannot send with its connection.
func mailNotifierWarnings(name string, spec json.RawMessage, after configuration) []revisionapi.FieldWarning {
	var notifier struct{ Connection, From string }
	var outgoing struct {
		Type string
		SMTP struct{ From string }
	}
	if json.Unmarshal(spec, &notifier) != nil || notifier.Connection == "" || json.Unmarshal(after.connection(notifier.Connection), &outgoing) != nil {
		return nil
	}
	switch {
	case outgoing.Type != "smtp":
		return warnAt("/connection", fmt.Sprintf("notifier %s: the connection %s has type %s, so no mail can be sent; use a connection of type smtp", name, notifier.Connection, cmp.Or(outgoing.Type, "http")))
	case notifier.From == "" && outgoing.SMTP.From == "":
		return warnAt("/from", fmt.Sprintf("notifier %s has no sender, so no mail can be sent; set the sender in the notifier or in its connection %s", name, notifier.Connection))
	}
	return nil
}

// ruleFilterWarnings reports the entries of a notifier's rule filter that match no rule. That is
// not an error, because the rule may be defined later.
func ruleFilterWarnings(name string, spec json.RawMessage, after configuration) (all []string) {
	var notifier struct{ Rules []string }
	if json.Unmarshal(spec, &notifier) != nil {
		return nil
	}
	added := slices.Collect(maps.Keys(after.given["alert"]))
	for _, pattern := range notifier.Rules {
		if err := health.CheckRulePattern(pattern, after.snap, added...); err != nil {
			all = append(all, fmt.Sprintf("notifier %s: the filter %v", name, err))
		}
	}
	return all
}
