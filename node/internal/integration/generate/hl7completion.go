package generate

import (
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
)

// hl7NumberedSegments are the segments of HL7 2.5 whose first field is a set ID.
var hl7NumberedSegments = strings.Fields(`AFF AIG AIL AIP AIS AL1 BPO BPX BTX CER CM0 CM1 CM2 DB1 DG1 DSP EDU FT1 GT1 IAM IN1 IN3
	LAN NK1 NTE OBR OBX ORG PID PR1 PV1 RGS SPM TQ1 TQ2 TXA UB1 UB2`)

// hl7Completion returns what the standard requires of a message, unless the user sets it.
func (g *generator) hl7Completion(p *hl7Patch) (o output.HL7Completion) {
	for _, name := range hl7NumberedSegments {
		if p.example != nil && g.exampleList(p, name) != nil && !p.sets(name, "1") {
			o.SetIDs = append(o.SetIDs, name)
		}
	}
	o.DeclareCharset = !p.sets("MSH", "18") && (p.example != nil || slices.ContainsFunc(p.changes, hl7Change.addsText))
	return o
}

// exampleList returns the list for whose elements a segment of the example is repeated, or nil.
func (g *generator) exampleList(p *hl7Patch, segment string) model.Path {
	var paths []string
	for _, c := range p.changes {
		if c.each && !c.Clear && c.segment == segment {
			paths = append(paths, valuePaths(*c.Value)...)
		}
	}
	return g.drivingList(paths)
}

// sets reports whether a field is mapped or cleared, in any occurrence of its segment.
func (p *hl7Patch) sets(segment, field string) bool {
	return slices.ContainsFunc(p.changes, func(c hl7Change) bool { return c.segment == segment && c.number == field })
}

// addsText reports whether a change can add characters that are neither ASCII nor from the received message.
func (c hl7Change) addsText() bool {
	if c.Clear {
		return false
	}
	v := c.Value
	isOwn := v.Constant != "" || v.From != "" && !strings.Contains(v.From, "$")
	return !isOwn || v.Dictionary != nil || strings.ContainsFunc(v.Constant+v.Default, func(r rune) bool { return r > unicode.MaxASCII })
}
