package admin

import (
	"encoding/json"
	"fmt"

	"signalbox.internal/odb"
)

// specWarnings returns the warnings about a definition that is valid but ambiguous.
func specWarnings(kind, name string, spec json.RawMessage) []string {
	var job struct {
		Cron string `json:"cron"`
	}
	if kind != "job" || json.Unmarshal(spec, &job) != nil {
		return nil
	}
	if warning := (&odb.JobSpec{Cron: job.Cron}).Warning(); warning != "" {
		return []string{"job " + name + ": " + warning}
	}
	return nil
}

// storedWarnings returns the warnings about the jobs of a snapshot, summarizing a long list.
func storedWarnings(snap *odb.Snapshot) (all []string) {
	if snap == nil {
		return nil
	}
	for _, job := range odb.Each[*odb.JobSpec](snap) {
		if warning := job.S.Warning(); warning != "" {
			all = append(all, "job "+job.Name+": "+warning)
		}
	}
	const most = 5
	if rest := len(all) - most; rest > 1 {
		all = append(all[:most], fmt.Sprintf("%d more jobs have an ambiguous weekday; signalbox jobs lists them", rest))
	}
	return all
}
