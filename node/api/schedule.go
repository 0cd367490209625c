package api

import "time"

// JobQuery selects jobs; zero fields do not restrict.
type JobQuery struct {
	Text  string // part of the name, the service or the description, in any case
	State string // as in [Job]
	Limit int    // at most so many; 0 means 100, at most 1000
	After string // List.Next of the page before
}

// NextQuery selects calls that are to come; zero fields do not restrict.
type NextQuery struct {
	Job  string    // only of this one
	N    int       // how many; 0 means 10, at most 1000
	From time.Time // only after it; zero: now
}

// RunQuery selects runs; zero fields do not restrict.
type RunQuery struct {
	Job      string    // name
	States   []string  // as in [Run]
	Origin   string    // as in [Run]
	From, To time.Time // planned from From until before To
	Own      *bool     // only the product's own jobs, or only the others
	Before   string    // List.Next of the page before
	Limit    int       // at most so many; 0 means 100, at most 1000
}
