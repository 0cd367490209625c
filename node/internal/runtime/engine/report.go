package engine

import "time"

// DefaultTestTimeout is the time limit of one test unless TestOptions sets another.
const DefaultTestTimeout = 5 * time.Second

// TestOptions say how a package's tests run.
type TestOptions struct {
	Timeout time.Duration // of one test; 0 means DefaultTestTimeout
	Filter  string        // run only tests whose "file: name" contains this
}

// TestReport is the outcome of a package's tests.
type TestReport struct {
	Package  string        `json:"package"`
	Passed   int           `json:"passed"`
	Failed   int           `json:"failed"`
	Skipped  int           `json:"skipped"`
	Duration time.Duration `json:"-"`
	Tests    []TestResult  `json:"tests"`
}

// Add appends and counts results.
func (r *TestReport) Add(results ...TestResult) {
	for _, result := range results {
		switch {
		case result.Skipped:
			r.Skipped++
		case result.OK:
			r.Passed++
		default:
			r.Failed++
		}
	}
	r.Tests = append(r.Tests, results...)
}

// TestResult is the outcome of one test.
type TestResult struct {
	File     string        `json:"file"`
	Name     string        `json:"name"` // with its groups: "prices > rounds"
	OK       bool          `json:"ok"`
	Line     int           `json:"line,omitempty"` // of its declaration in File
	Skipped  bool          `json:"skipped,omitempty"`
	Duration time.Duration `json:"-"`
	Error    *TestError    `json:"error,omitempty"` // nil if the test passed
	Log      []string      `json:"log,omitempty"`   // lines logged outside fake contexts
}

// TestError says why and where a test failed.
type TestError struct {
	Message string `json:"message"`
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`
	Stack   string `json:"stack,omitempty"`
}
