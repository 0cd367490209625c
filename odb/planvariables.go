package odb

import "slices"

// collectVariables determines the values that variables have after the plan.
func (p *planner) collectVariables() {
	p.given = map[string]JSON{}
	for _, doc := range p.in.Documents {
		if doc.Kind != KindVariable {
			continue
		}
		spec, _ := Decode(doc.Kind, doc.Spec) //nolint:errcheck // add reports it
		if v, ok := spec.(*VariableSpec); ok {
			p.given[CleanName(doc.Name)] = v.Value
		}
	}
}

// variable implements [Variables] for the configuration after the plan.
func (p *planner) variable(name string) (JSON, bool) {
	if value, ok := p.given[name]; ok || p.in.Prune && len(p.given) > 0 {
		return value, ok
	}
	return p.in.Current.Variable(name)
}

// addVariableUsers updates the definitions that no document mentions, if they use a variable
// that the plan changes. Applying would update them anyway; this shows and validates them first.
func (p *planner) addVariableUsers() {
	if len(p.given) == 0 {
		return
	}
	pruned := map[string]bool{}
	for _, doc := range p.wanted {
		pruned[doc.Kind] = p.in.Prune
	}
	changed := func(b binding) bool {
		value, _ := p.variable(b.Name)
		return value != b.Value
	}
	for i, d := range p.in.Current.defs {
		if _, mentioned := p.wanted[d.Key()]; mentioned || pruned[d.Kind] || !slices.ContainsFunc(bindingsOf(p.in.Current.specs[i]), changed) {
			continue
		}
		spec, err := Resolve(d.Kind, d.Spec, p.variable)
		if err != nil {
			p.fault(d.Key(), err)
			continue
		}
		after, err := Encode(spec)
		if err != nil {
			p.fault(d.Key(), err)
			continue
		}
		p.compare(Document{Kind: d.Kind, Name: d.Name}, after)
	}
}
