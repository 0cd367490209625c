package workflow

import (
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

const (
	maxQuestion = 2000 // bytes
	// maxEndedQuestions is how many signal names of ended questions a run remembers.
	maxEndedQuestions = 256
)

// endedQuestion records how the latest wait for a person with one signal name has ended.
type endedQuestion struct {
	Signal   string `json:"signal"`
	Answered bool   `json:"answered,omitempty"` // otherwise it has timed out
}

// conflictError rejects a signal that may be meant for an earlier state of its run.
type conflictError string

func (e conflictError) Error() string { return string(e) }

// question returns the text of the pending wait for a person, or "".
func (r *run) question() string {
	if r.Wait == nil {
		return ""
	}
	return r.Wait.Ask
}

// endQuestion remembers the end of the pending wait for a person.
func (r *run) endQuestion() {
	names := r.awaits()
	r.Questions = slices.DeleteFunc(r.Questions, func(q endedQuestion) bool { return slices.Contains(names, q.Signal) })
	for _, name := range names {
		r.Questions = append(r.Questions, endedQuestion{Signal: name, Answered: r.Wait.Ref > 0})
	}
	r.Questions = r.Questions[max(len(r.Questions)-maxEndedQuestions, 0):]
}

// checkResponse rejects a signal that responds to a question that has ended, so that no later wait consumes it.
// current says that the sender has named the run's current version.
func (r *run) checkResponse(name string, current bool) error {
	const timedOut = conflictError("the question has timed out, so the response was not stored")
	awaited := slices.Contains(r.awaits(), name)
	if awaited && r.question() != "" && r.State != odb.WorkflowPaused && r.expired("") {
		return timedOut
	}
	i := slices.IndexFunc(r.Questions, func(q endedQuestion) bool { return q.Signal == name })
	switch {
	case i < 0:
		return nil
	case !awaited && r.Questions[i].Answered:
		return conflictError("the question already has a response, so this one was not stored")
	case !awaited:
		return timedOut
	case r.Questions[i].Answered && !current:
		return conflictError(fmt.Sprintf("an earlier question with this signal already has a response, and the run waits for the signal again; "+
			"check what it asks now, then repeat the signal with the run's version (%d)", r.Version))
	}
	return nil
}
