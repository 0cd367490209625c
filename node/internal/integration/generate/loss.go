package generate

import (
	"cmp"
	"slices"
	"time"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/odb/timezone"
)

// warnOfRepeatedHour reports a column that stores two instants as the same local time.
func (g *generator) warnOfRepeatedHour(t *target, f field, value operand) {
	source := g.m.Source
	zone := cmp.Or(t.Zone, source.Zone)
	isLocal := value.notation == fromSource && source.DateFormat != "" && zone == source.Zone
	if !isLocal && columns.StoresLocalTime(t.context.Driver, f.Field) && changesOffset(zone) {
		g.warn(f.at, "time_repeats", "name", f.To, "zone", zone)
	}
}

// changesOffset reports whether a time zone has daylight saving time.
func changesOffset(zone string) bool {
	location, err := timezone.Load(zone)
	if err != nil {
		return false
	}
	year := time.Now().Year()
	_, winter := time.Date(year, time.January, 1, 0, 0, 0, 0, location).Zone()
	_, summer := time.Date(year, time.July, 1, 0, 0, 0, 0, location).Zone()
	return winter != summer
}

// onInvalid returns the effective setting. The recipient of a scheduled report, or of a file with totals, cannot tell that it lacks a record.
func (g *generator) onInvalid() string {
	chosen := g.choice("on_invalid", g.m.OnInvalid, "reject, fail")
	s := g.m.Source
	isFetched := s.Query != nil || s.Request != nil || s.QueryRows
	looksComplete := func(t model.Target) bool { return writesPerRun(t) && (isFetched || writesTotals(t)) }
	if chosen == "" && slices.ContainsFunc(g.m.Targets, looksComplete) {
		return "fail"
	}
	return chosen
}

func writesTotals(t model.Target) bool {
	out := t.File
	if t.Mail != nil {
		out = t.Mail.Attachment
	}
	isTotal := func(c model.Column) bool { return c.Total != nil }
	hasTotals := func(l model.Line) bool { return slices.ContainsFunc(l.Columns, isTotal) }
	return out != nil && (slices.ContainsFunc(out.Layout, hasTotals) || out.Format == "xlsx" && len(out.Layout) > 1)
}

func writesPerRun(t model.Target) bool {
	if t.Mail != nil && t.Mail.Table != nil {
		return t.Mail.Table.Per != "record"
	}
	out := t.File
	if t.Mail != nil {
		out = t.Mail.Attachment
	}
	return out != nil && !perRecord(out)
}

func inputsOf(v model.Value) []string {
	paths := append(templatePaths(v.Template), v.From)
	for _, arg := range v.Args {
		paths = append(paths, inputsOf(arg)...)
	}
	return slices.DeleteFunc(paths, func(path string) bool { return path == "" })
}
