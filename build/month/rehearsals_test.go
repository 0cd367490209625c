//go:build linux

package month_test

import (
	"strings"
)

// retainSamples enables samples on a site only. Later promotions and renames must not disable them.
func (s *site) retainSamples() {
	s.run("set", "channel", "doses", "messages.samples=50")
	s.run("set", "channel", "adt", "messages.samples=50")
}

// rehearsePromotions promotes three mistakes, which the sites must reject, and then an equivalent version.
func (m *month) rehearsePromotions() {
	m.onSites((*site).workday)()
	m.edit("catalog/integration.yaml", "value: Name", "value: SKU")
	m.edit("adt/integration.yaml", "constant: LAB", "constant: LIS")
	m.test.run("deploy", m.edit("plant.ts", "[0, 1, 2]", "[2, 1, 0]"))
	m.deployIntegration("catalog", "adt")
	m.test.run("export", "--project", m.project)
	for _, s := range m.sites {
		err := s.command(s.fleet.Boxes[0], "apply", "--project", m.project, "--merge", "--rehearse", "--reads")
		for _, want := range []string{"changed catalog > table", "changed adt > lab", "changed dosing", "nothing was changed"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				m.t.Fatalf("%s: the promotion of the mistakes returned %v, want %q", s.name, err, want)
			}
		}
		s.workday()
	}

	m.edit("catalog/integration.yaml", "to: name, value: SKU", "to: name, value: {from: Name}")
	m.edit("adt/integration.yaml", "constant: LIS", "constant: 'LAB'")
	m.test.run("deploy", m.edit("plant.ts", "[2, 1, 0]", "[0, 1, 1 + 1]"))
	m.deployIntegration("catalog", "adt")
	m.release()
	for _, s := range m.sites {
		m.promote(s, "--rehearse", "--reads", "--accept-partial")
		s.workday()
	}
}
