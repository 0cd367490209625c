package api

// Coverage tells whose figures were added up: what a node that did not answer did is
// not in them.
type Coverage struct {
	Nodes   int      `json:"nodes" jsonschema:"number of nodes that responded"`
	Of      int      `json:"of"`
	Missing []string `json:"missing" jsonschema:"names of the nodes that did not respond"`

	Gone []GoneLog `json:"gone,omitempty" jsonschema:"in a query of messages: logs that are within the retention period but no longer exist"`
}

// List is one page of a list, or all of a short one.
type List[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty" jsonschema:"value of ?after= for the next page; empty on the last page"`
}
