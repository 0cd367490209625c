package pipeline

// Program is a compiled integration.yaml. Like its parts, it serves one run at a time.
type Program struct {
	Integration *Integration
	Queues      []*Queue // in the order of their targets
}

// Expression identifies an expression of a model.
type Expression struct {
	Index int    // among the model's expressions
	At    string // its setting, such as steps.0.compute.expression
}

// Evaluator runs an expression in a script. record and item are nil in one that runs once per run. It
// returns a rejection for the errors that the record's values can cause.
type Evaluator func(run *Run, e Expression, record any, meta *Meta, item any) (any, error)

// Loader compiles the description of a model. evaluate may be nil if that has no expression.
type Loader func(description string, evaluate Evaluator) (Program, error)
