package generate

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
)

// templatePart matches literal text, a path with an optional date pattern, or a stray brace.
var templatePart = regexp.MustCompile(`(?s)((?:[^{}]|\{\{|\}\})+)|\{((?:[^{}|\\]|\\.)+)(?:\|([^{}]+))?\}|.`)

var braceUnescaper = strings.NewReplacer("{{", "{", "}}", "}")

func templatePaths(templates ...string) (paths []string) {
	for _, text := range templates {
		for _, part := range templatePart.FindAllStringSubmatch(text, -1) {
			paths = append(paths, part[2])
		}
	}
	return paths
}

// template returns text with inserted values. In a file name, only $meta.folder can add folders.
func (g *generator) template(s scope, at, text string, isFileName bool) operand {
	result := operand{typ: "text"}
	var codes []expr.Expr
	parts := templatePart.FindAllStringSubmatch(text, maxFields+1)
	g.limit(at, len(parts), maxFields)
	for _, part := range parts {
		fixed, path, pattern := part[1], part[2], part[3]
		if path == "" {
			if fixed == "" {
				g.fail(at, "template")
			}
			codes = append(codes, expr.Constant(braceUnescaper.Replace(fixed)))
			continue
		}
		o := g.read(s, at, path)
		if pattern == "" {
			o = g.textPart(s, at, o)
			o.code, result.padded = trimmed(o), result.padded || o.padded
			if o.read == "" {
				result.fields = insideTemplate(o.fields, parts)
			}
			result.notation, result.computed = result.notation|o.notation, result.computed || o.computed
		} else {
			g.checkNotation(at, "datetime", pattern)
			o.code = callFunction("format_date", false, g.zone(), g.convert(at, o, "datetime"), expr.Constant(pattern))
		}
		switch {
		case isFileName && !strings.HasPrefix(path, "$meta."):
			codes = append(codes, requiredNamePart(o.code, path))
		case isFileName && path == "$meta.folder":
			codes = append(codes, folderPart(o.code))
		case isFileName:
			codes = append(codes, namePart(o.code))
		default:
			codes = append(codes, o.code.Or(emptyText))
		}
	}
	result.code = expr.Concat(codes...)
	usesFolder := slices.ContainsFunc(templatePaths(text), func(path string) bool { return among(path, "$meta.folder, $meta.archive") })
	savesAttachments := g.m.Source.Format == "bytes" && g.m.Source.Attachments != "" // their senders choose the names
	if isFileName && (usesFolder || savesAttachments || unpacks(g.m.Source)) {
		result.code = portablePath(result.code)
	}
	return result
}
