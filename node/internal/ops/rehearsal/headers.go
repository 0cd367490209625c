package rehearsal

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

// headerUse is a header of the samples for a service.
type headerUse struct{ service, header string }

// usedHeader returns one of the headers that the proposed code, a variable or the current package of a service names.
// Its result is empty if there is none.
func (w *worker) usedHeader(ctx context.Context, service string, headers []string) string {
	for _, header := range headers {
		key := headerUse{service, strings.ToLower(header)}
		if _, known := w.usedHeaders[key]; !known {
			w.usedHeaders[key] = w.isNamedInCode(ctx, key) || w.isNamedInVariable(key.header)
		}
		if w.usedHeaders[key] {
			return header
		}
	}
	return ""
}

// isNamedInCode is true if it cannot read the code.
func (w *worker) isNamedInCode(ctx context.Context, use headerUse) bool {
	packages := slices.Clone(w.change.Sources)
	if spec, found := odb.Find[*odb.ServiceSpec](w.change.Before, kindService, use.service); found && spec.Engine == "typescript" {
		current, err := w.cfg.Packages.Source(ctx, spec.Hash)
		if err != nil {
			return true
		}
		packages = append(packages, current)
	}
	return slices.ContainsFunc(packages, func(src deploy.Source) bool {
		for _, text := range src.Files {
			if mentions(text, use.header) {
				return true
			}
		}
		return false
	})
}

func (w *worker) isNamedInVariable(header string) bool {
	for _, snap := range []*odb.Snapshot{w.change.Before, w.change.After} {
		for d := range snap.All() {
			if d.Kind == odb.KindVariable && mentions(d.Spec, header) {
				return true
			}
		}
	}
	return false
}

func mentions(text []byte, lowercase string) bool {
	return bytes.Contains(bytes.ToLower(text), []byte(lowercase))
}
