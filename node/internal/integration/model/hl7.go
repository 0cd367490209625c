package model

import (
	"regexp"
	"slices"
)

var hl7SegmentName = regexp.MustCompile(`^[A-Z][A-Z0-9]{2}$`)

// HL7List returns the name of the repeated segment with which a path such as OBX[].OBX-5 starts, or "".
func (p Path) HL7List() string {
	if len(p) < 2 || !p[1].List || !hl7SegmentName.MatchString(p[0].Name) {
		return ""
	}
	return p[0].Name
}

// HL7Parent reports whether each occurrence of a segment belongs to at most one occurrence of parent.
func HL7Parent(parent, segment string) bool {
	if segment == "" || segment == parent {
		return false
	}
	switch parent {
	case "PID", "PV1":
		return true
	case "ORC", "OBR":
		return !slices.Contains([]string{"PID", "PV1", "NK1", "AL1", "GT1", "IN1"}, segment)
	case "OBX":
		return segment == "NTE"
	}
	return parent == "IN1" && (segment == "IN2" || segment == "IN3")
}
