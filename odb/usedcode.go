package odb

import (
	"fmt"
	"strings"
)

// UsedPackages returns the packages that the services of a snapshot run, as their
// definitions name them: hash, name, engine and services, nothing else.
func UsedPackages(s *Snapshot) []Package {
	at := map[string]int{}
	var out []Package
	for _, d := range Each[*ServiceSpec](s) {
		if !IsHash(d.S.Hash) {
			continue
		}
		i, known := at[d.S.Hash]
		if !known {
			i = len(out)
			at[d.S.Hash] = i
			out = append(out, Package{Hash: d.S.Hash, Name: d.S.Package, Engine: d.S.Engine})
		}
		out[i].Services = append(out[i].Services, d.Name)
	}
	return out
}

// LostCode names packages that are not where they should be, each with its
// services: the first few, and how many more there are.
func LostCode(lost []Package) string {
	const most = 3
	var parts []string
	for _, p := range lost[:min(most, len(lost))] {
		parts = append(parts, fmt.Sprintf("package %s at %.12s (used by %s)", p.Name, p.Hash, firstFew(p.Services, most)))
	}
	if n := len(lost) - most; n > 0 {
		parts = append(parts, fmt.Sprintf("%d more packages", n))
	}
	return strings.Join(parts, "; ")
}

func firstFew(names []string, most int) string {
	text := strings.Join(names[:min(most, len(names))], ", ")
	if n := len(names) - most; n > 0 {
		text += fmt.Sprintf(" and %d more", n)
	}
	return text
}
