package messages

import (
	"slices"

	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/workflowapi"
)

const renamedAdvice = "the workflow is no longer deployed; if it was renamed to NEW_NAME:"

// forListedRuns returns a command that acts on the item's runs that match the filters.
func forListedRuns(item todoapi.TodoItem, action string, filters ...string) suggestion {
	return suggest("workflow "+action, item.Service).with("--all").with(filters...).limitedTo(item)
}

func anyRunAllows(item todoapi.TodoItem, action string) bool {
	return slices.ContainsFunc(item.Runs, func(run todoapi.TodoRun) bool { return slices.Contains(run.Actions, action) })
}

func parkedChoices(item todoapi.TodoItem) []choice {
	all := func(action string) suggestion {
		return forListedRuns(item, action, "--state", "parked", "--reason", item.Reason)
	}
	example := choose(item.Runs[0].ID + ": " + item.Runs[0].Problem)
	deploy, migrate := suggest("deploy", "FOLDER"), all(workflowapi.RunMigrate)
	cancel := choose("or cancel the runs:", all(workflowapi.RunCancel))
	switch {
	case item.Action == todoapi.ActionRetry:
		return []choice{example, choose("correct the cause, then:", all(workflowapi.RunRetry).with("--step", item.Step))}
	case item.NotDeployed:
		return []choice{example, choose(renamedAdvice, migrate.with("--to", "NEW_NAME")), cancel}
	case anyRunAllows(item, workflowapi.RunMigrate):
		return []choice{
			example,
			choose("another version is deployed; move the runs to it:", migrate),
			choose("if that version has the error too, first correct the code in FOLDER:", deploy),
			cancel,
		}
	}
	return []choice{example, choose("correct the code in FOLDER, then:", deploy, migrate), cancel}
}

func failedRunChoices(item todoapi.TodoItem) (choices []choice) {
	if len(item.Runs) > 0 && item.Runs[0].Problem != "" {
		choices = append(choices, choose(item.Runs[0].ID+": "+item.Runs[0].Problem))
	}
	if item.Restored {
		choices = append(choices, choose("runs that failed before the restore or recovery may have been rerun since, so their reruns park before each step"))
	}
	closeAll := forListedRuns(item, workflowapi.Close)
	switch {
	case item.NotDeployed:
		choices = append(choices, choose(renamedAdvice, forListedRuns(item, workflowapi.RunMigrate, "--state", "failed", "--to", "NEW_NAME")))
	case anyRunAllows(item, workflowapi.Rerun) || int64(len(item.Runs)) < item.Count:
		choices = append(choices, choose("correct the cause, then start them again:", forListedRuns(item, workflowapi.Rerun)))
	default:
		return append(choices, choose("they cannot start again; complete their work manually, then:", closeAll))
	}
	return append(choices, choose("or, if no action is needed:", closeAll))
}
