package generate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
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
	var codes []string
	parts := templatePart.FindAllStringSubmatch(text, maxFields+1)
	g.limit(at, len(parts), maxFields)
	for _, part := range parts {
		fixed, path, pattern := part[1], part[2], part[3]
		if path == "" {
			if fixed == "" {
				g.fail(at, "template")
			}
			codes = append(codes, quote(braceUnescaper.Replace(fixed)))
			continue
		}
		o := g.read(s, at, path)
		if pattern == "" {
			o = g.textPart(s, at, o)
			o.code, result.padded = g.trimmed(o), result.padded || o.padded
			if o.read == "" {
				result.fields = insideTemplate(o.fields, parts)
			}
			result.notation, result.computed = result.notation|o.notation, result.computed || o.computed
		} else {
			g.checkNotation(at, "datetime", pattern)
			o.code = g.call("fn.formatDate", g.zone(), g.convert(at, o, "datetime"), quote(pattern))
		}
		switch {
		case isFileName && !strings.HasPrefix(path, "$meta."):
			codes = append(codes, g.call("requiredNamePart", o.code, quote(path)))
		case isFileName && path == "$meta.folder":
			codes = append(codes, g.call("folderPart", o.code))
		case isFileName:
			codes = append(codes, g.call("namePart", o.code+` ?? ""`))
		default:
			codes = append(codes, "("+o.code+` ?? "")`)
		}
	}
	result.code = cmp.Or(strings.Join(codes, " + "), `""`)
	usesFolder := slices.ContainsFunc(templatePaths(text), func(path string) bool { return among(path, "$meta.folder, $meta.archive") })
	savesAttachments := g.m.Source.Format == "bytes" && g.m.Source.Attachments != "" // their senders choose the names
	if isFileName && (usesFolder || savesAttachments || unpacks(g.m.Source)) {
		result.code = g.call("portablePath", result.code)
	}
	return result
}
