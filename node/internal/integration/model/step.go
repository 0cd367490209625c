package model

// StepKinds are the keys of which a step has exactly one.
var StepKinds = []string{"filter", "compute", "lookup", "group", "changed"}

// MaySkip reports whether the step can skip a record because of its content. The step changed does not count.
// A new kind of step may skip unless it is listed here, because the opposite assumption loses records.
func (s Step) MaySkip() bool {
	if s.Lookup != nil {
		return s.Lookup.OnMissing == "skip"
	}
	return s.Compute == nil && s.Group == nil && s.Changed == nil
}
