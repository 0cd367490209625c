package health

import (
	"fmt"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// ConditionNotifierFailed is the condition of an enabled notifier whose latest delivery or test failed.
const ConditionNotifierFailed = "notifier_failed"

// Delivery is a node's latest attempt to send through a notifier.
type Delivery struct {
	Notifier string      `json:"notifier"` // the definition's ID
	Version  int64       `json:"version"`  // of the definition
	At       time.Time   `json:"at"`
	Error    string      `json:"error,omitempty"` // empty after a success
	Cause    *base.Cause `json:"cause,omitempty"`
}

// observeNotifiers uses the latest attempt of any node, because a test can run on another node than
// the deliveries, and the node that delivers can change.
func (e *evaluation) observeNotifiers() {
	latest := map[string]Delivery{}
	for _, n := range e.nodes {
		for _, d := range n.Deliveries {
			if !d.At.Before(latest[d.Notifier].At) {
				latest[d.Notifier] = d
			}
		}
	}
	for _, n := range odb.Each[*odb.NotifierSpec](e.snap) {
		if d := latest[n.ID]; d.Error != "" && d.Version == n.Version && n.S.Enabled {
			o := observe(ConditionNotifierFailed, "notifier", n.Name, fmt.Sprintf("Notifier %s cannot deliver notifications.", n.Name))
			o.Detail, o.Cause = d.Error, d.Cause
			e.add(o)
		}
	}
}
