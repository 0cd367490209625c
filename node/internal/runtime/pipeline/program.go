package pipeline

// Program is a compiled integration.yaml. Like its parts, it serves one run at a time.
type Program struct {
	Integration *Integration
	Queues      []*Queue // in the order of their targets
}

// Evaluator runs the expression with an index in a script. record and item are nil in one that runs once per run. It
// returns a rejection for the errors that the record's values can cause.
type Evaluator func(run *Run, index int, record any, meta *Meta, item any) (any, error)

// Loader compiles the description of a model. evaluate may be nil if that has no expression.
type Loader func(description string, evaluate Evaluator) (Program, error)
