package model

// Stage lists what a step or a target can refer to.
type Stage struct {
	Fields []SourceField `json:"fields"`
	Lists  []string      `json:"lists"`

	Indexes     []SourceField `json:"indexes,omitempty"`     // the field $index of each list
	Repetitions []SourceField `json:"repetitions,omitempty"` // the components of HL7 fields as lists, such as PID-3[].1

	Responses []ResponseFields `json:"responses,omitempty"` // in the stage of the targets, by the index of the target
}

// ResponseFields lists the fields of a target's response.
type ResponseFields struct {
	Own   []SourceField `json:"own,omitempty"`   // for its [Target.SuccessWhen]
	Added []SourceField `json:"added,omitempty"` // for later targets
}

// Op describes a function for [Value.Op].
type Op struct {
	Name    string `json:"name"`
	MinArgs int    `json:"min_args"`
	MaxArgs int    `json:"max_args"` // 0 for any number
	Type    string `json:"type"`     // of the result; empty if it is that of the arguments
}
