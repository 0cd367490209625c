package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
)

// earlyFilters returns the conditions with which the source skips a message or a file before it reads it. They repeat the
// leading filters that use only metadata. Both may be nil. It requires the steps.
func (g *generator) earlyFilters() (only, onlyFiles pipeline.MetaFunc[bool]) {
	if g.errors > 0 || !g.canFailBeforeSteps() {
		return nil, nil
	}
	var ofMessage, ofFile []expr.Expr
	s := runScope()
	varies := func(path string) bool { return variesInRun(g.m.Source, path) }
	for i, step := range g.m.Steps {
		if step.Filter == nil {
			break
		}
		at := index("steps", i) + ".filter"
		parts, atPart := step.Filter.All, func(j int) string { return index(at+".all", j) }
		if len(parts) == 0 {
			parts, atPart = []model.Condition{*step.Filter}, func(int) string { return at }
		}
		for j, c := range parts {
			switch {
			case !usesOnlyMetadata(c), slices.ContainsFunc(conditionPaths(c), varies):
			case slices.ContainsFunc(conditionPaths(c), isFileMetadata):
				ofFile = append(ofFile, g.condition(s, atPart(j), c))
			default:
				ofMessage = append(ofMessage, g.condition(s, atPart(j), c))
			}
		}
	}
	if len(ofMessage) > 0 {
		only = expr.MetaFunc[bool](expr.All(ofMessage...))
	}
	if len(ofFile) > 0 && g.m.Source.Entries == "" { // the names would be those of the entries
		onlyFiles = expr.MetaFunc[bool](expr.All(ofFile...))
	}
	return only, onlyFiles
}

// canFailBeforeSteps reports whether the service parses its input. Any other input reaches the filter anyway, which
// then also records its business keys.
func (g *generator) canFailBeforeSteps() bool {
	s := g.m.Source
	if s.Format == "bytes" {
		return s.Entries != ""
	}
	return transportOf(s) == "file" || s.Attachments != "" || s.Records != "" || among(s.Format, "csv, xlsx, fixed, jsonl, lines, edifact, x12")
}

func usesOnlyMetadata(c model.Condition) bool {
	isOfRecord := func(path string) bool {
		return path != "" && !strings.HasPrefix(path, "$meta.") || path == "$meta.line"
	}
	if c.Expression != "" || isOfRecord(c.Field) || isOfRecord(c.Other) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(c.All, c.Any), func(part model.Condition) bool { return !usesOnlyMetadata(part) })
}

func isFileMetadata(path string) bool {
	return among(path, "$meta.file, $meta.stem, $meta.extension, $meta.folder")
}
