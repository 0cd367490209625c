package model

// Stage lists what a step or a target can refer to.
type Stage struct {
	Fields []SourceField `json:"fields"`
	Lists  []string      `json:"lists"`
}

// Op describes a function for [Value.Op].
type Op struct {
	Name    string `json:"name"`
	MinArgs int    `json:"min_args"`
	MaxArgs int    `json:"max_args"` // 0 for any number
	Type    string `json:"type"`     // of the result; empty if it is that of the arguments
}
