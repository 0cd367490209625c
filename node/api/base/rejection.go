package base

// Rejection is why an integration has rejected a record or a whole input, or a queue's receiver a message.
type Rejection struct {
	File   string `json:"file,omitempty"`
	Line   int    `json:"line,omitempty" jsonschema:"in the file, or else the record's position; absent for a whole input and for the message of a queue"`
	Reason string `json:"reason"`
	Cause  *Cause `json:"cause,omitempty" jsonschema:"a code for the reason"`
}

// Map returns a copy whose texts have passed through a function, such as one that masks secrets. r can be nil.
func (r *Rejection) Map(change func(string) string) *Rejection {
	if r == nil {
		return nil
	}
	out := &Rejection{File: change(r.File), Line: r.Line, Reason: change(r.Reason)}
	if r.Cause != nil {
		out.Cause = CauseWith(r.Cause.Code, r.Cause.Params, change)
	}
	return out
}

// CauseWith is like [NewCause] for parameters that first pass through a function. Without a code, it returns nil.
func CauseWith(code string, params map[string]string, change func(string) string) *Cause {
	if code == "" {
		return nil
	}
	pairs := make([]string, 0, 2*len(params))
	for name, text := range params {
		pairs = append(pairs, name, change(text))
	}
	return NewCause(code, pairs...)
}
