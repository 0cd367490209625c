package health

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb/shellword"
)

// observeDifferences reports each outvoted replica of the ODB. Replicas that differ without a majority have
// one cause, and so one finding, under the first of them.
func (e *evaluation) observeDifferences() {
	if e.comparison == nil {
		return
	}
	var nodes, tables []string
	for _, d := range e.comparison.Differences {
		if !d.Outvoted {
			nodes, tables = append(nodes, d.Node), append(tables, d.Tables...)
			continue
		}
		o := observe(healthapi.ConditionODB, "node", d.Node, fmt.Sprintf("The ODB replica on %s differs from the majority in %s.", d.Node, strings.Join(d.Tables, ", ")))
		o.Detail = "replace it with the majority's copy: signalbox odb repair " + shellword.Quote(d.Node)
		o.Cause = base.NewCause(base.CauseReplicaDiffers)
		e.add(o)
	}
	if len(nodes) == 0 {
		return
	}
	slices.Sort(tables)
	message := fmt.Sprintf("The ODB replicas on %s differ in %s.", strings.Join(nodes, ", "), strings.Join(slices.Compact(tables), ", "))
	o := observe(healthapi.ConditionODB, "node", nodes[0], message)
	o.Detail = raftgroup.NoMajorityAdvice
	o.Cause = base.NewCause(base.CauseReplicaDiffers)
	e.add(o)
}
