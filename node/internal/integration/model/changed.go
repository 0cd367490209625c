package model

// Changed passes the records that are new, or that differ from the last delivered one with their key. A model has at
// most one.
type Changed struct {
	Key     []string `json:"key,omitempty" holds:"path"`     // paths; without any, a record is compared with the previous one
	Compare []string `json:"compare,omitempty" holds:"path"` // paths; default: all fields

	ForgetAfter string `json:"forget_after,omitempty"` // a duration since the last change of a key; default: never
}

// ChangedStep returns the model's step [Changed], or nil.
func (m Model) ChangedStep() *Changed {
	for _, step := range m.Steps {
		if step.Changed != nil {
			return step.Changed
		}
	}
	return nil
}
