package workflow

// The values of a run's Reason column in addition to the reasons for parking in package api. They let a
// query select runs without reading them.
const (
	// ReasonApproval marks a waiting run whose wait has a question for a person.
	ReasonApproval = "approval"
	// ReasonChild marks a failed or canceled run whose parent has received that outcome.
	ReasonChild = "child"
	// ReasonClosed marks a run that an operator has ended without its undo.
	ReasonClosed = "closed"
	// ReasonNotStarted marks the signals of a run that has not started. They are listed as a waiting run,
	// and as a canceled one after they have expired.
	ReasonNotStarted = "not_started"
)
