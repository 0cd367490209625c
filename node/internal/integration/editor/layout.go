package editor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/edi"
	"signalbox.internal/node/wire/integrationapi"
)

// This file proposes the layout of a source.

// sampleText returns the lines of a sample as the source reads them, or "" if it is no text.
func sampleText(source model.Source, content []byte) string {
	decoded, err := charset.UTF8(source.Charset, content)
	text := string(decoded)
	if err != nil || strings.ContainsRune(text, 0) {
		return ""
	}
	if length := source.RecordLength; length > 0 {
		var lines []string
		for line := range slices.Chunk([]rune(strings.NewReplacer("\r", "", "\n", "").Replace(text)), length) {
			lines = append(lines, string(line))
		}
		text = strings.Join(lines, "\n")
	}
	for range min(source.Skip, 1000) {
		_, text, _ = strings.Cut(text, "\n")
	}
	return text
}

// layoutText splits the text of a file in the format fixed or csv.
func layoutText(format, delimiter, text string) *propose.Text {
	named := map[string]string{"tab": "\t", `\t`: "\t", "auto": ""}
	if own, isNamed := named[delimiter]; isNamed {
		delimiter = own
	}
	if format == "fixed" {
		return propose.NewText(text, "")
	}
	if found := propose.Delimited(text); found != nil && delimiter == "" {
		return found
	}
	usual := text[max(strings.IndexAny(text, ";|\t,"), 0):]
	return propose.NewText(text, cmp.Or(delimiter, usual[:min(len(usual), 1)], ","))
}

// proposeLayout completes the layout of a source, and lists the lines of its sample. With isNew, it also looks for one in a
// CSV file, and with isWanted it replaces the current one.
func proposeLayout(content []byte, isNew, isWanted bool, out *integrationapi.Analysis) {
	source := &out.Model.Source
	if edi.IsStandard(source.Format) && (isWanted || len(source.Layout) == 0 && len(source.Fields) == 0) {
		source.MessageType, source.Layout = propose.Loops(source.Format, source.Charset, content)
	}
	if source.Format != "fixed" && source.Format != "csv" {
		return
	}
	text := sampleText(*source, content)
	lacksColumns := source.Format == "fixed" && source.Columns == ""
	hasKinds := isNew && source.Format == "csv" && !source.NoHeader && propose.Delimited(text) != nil
	isProposed := isWanted || len(source.Layout) == 0 && (lacksColumns || hasKinds)
	if text == "" || !isProposed && len(source.Layout) == 0 {
		return
	}
	sample := layoutText(source.Format, source.Delimiter, text)
	if isProposed {
		source.Layout, source.Delimiter, source.Fields = sample.Layout(false), sample.Delimiter, nil
		source.Columns, source.NoHeader, source.SkipLast, source.Footer = "", false, 0, ""
		*recordsOf(source) = propose.RecordLine(source.Layout)
		sample = layoutText(source.Format, source.Delimiter, text)
	}
	source.Layout = sample.WithColumns(source.Layout, false)
	out.Lines = sample.Examples(source.Layout)
}

func recordsOf(source *model.Source) *string {
	if source.Request != nil {
		return &source.Request.Records
	}
	return &source.Records
}

func hasLines(source model.Source) bool {
	return len(source.Layout) > 0 && !edi.IsStandard(source.Format)
}

// repeatingLines returns the possible records of a source with a layout.
func repeatingLines(source model.Source) (paths []string) {
	for _, k := range layout.New(source.Layout).Kinds {
		if !k.Once {
			paths = append(paths, k.Path().String())
		}
	}
	return paths
}

// followLayout gives the stored fields the types that a changed layout implies.
func followLayout(source *model.Source, found []model.SourceField) {
	for _, column := range layout.FieldsOf(*source) {
		hasPath := func(f model.SourceField) bool { return f.Path == column.Path.String() }
		stored, sampled := slices.IndexFunc(source.Fields, hasPath), slices.IndexFunc(found, hasPath)
		if stored < 0 || sampled < 0 {
			continue
		}
		if f := &source.Fields[stored]; column.Column.IsNumber || f.Type == found[sampled].Type && f.Read == "" {
			f.Type, f.Read = found[sampled].Type, found[sampled].Read
		}
	}
}

// impliedPlaces asks for the decimal places of the amounts in a layout at a location, which a sample cannot show.
func impliedPlaces(at, format string, lines []model.Line, examples []model.LineExample) (open []model.Problem) {
	for i, k := range layout.New(lines).Kinds[:len(examples)] {
		for j, c := range k.Columns {
			isAmount := format == "fixed" && c.Total == nil && c.IsAmount
			if !isAmount || c.Decimals != nil || j < len(examples[i].Cells) && strings.ContainsAny(examples[i].Cells[j], ".,") {
				continue
			}
			name := k.Name + "." + c.Name
			open = append(open, model.Problem{
				At: fmt.Sprintf("%s.%d.columns.%d.decimals", at, i, j), Code: "implied_places", Args: map[string]string{"name": name},
				Message: "the sample does not show how many decimal places " + name + " has; enter them, or 0",
			})
		}
	}
	return open
}
