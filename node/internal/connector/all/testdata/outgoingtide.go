package odb

import "strings"

// TideRules are the settings of a harbour's tide gauge.
type TideRules struct {
	Harbour string `json:"harbour" title:"Harbour" help:"Where the gauge stands." required:"true"`
	Key     Secret `json:"key" title:"Key" help:"Opens the gauge."`
	Depth   int    `json:"depth" title:"Depth" help:"In metres at low tide." default:"4" min:"1"`
}

// Validate implements [Spec].
func (r *TideRules) Validate() Faults {
	var f Faults
	if strings.Contains(r.Harbour, "Atlantis") {
		f.Add("/harbour", "is under water")
	}
	return f
}
