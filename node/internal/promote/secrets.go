package promote

import (
	"strings"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// RetainSecrets replaces each [projectapi.SecretPlaceholder] in spec with the secret that current, which
// may be nil, has in the same field. The error lists every field that has none.
func RetainSecrets(kind, name string, spec, current odb.Spec) error {
	stored := map[string]odb.Secret{}
	if current != nil {
		eachSecret(current, func(pointer string, s *odb.Secret) { stored[pointer] = *s })
	}
	var faults odb.Faults
	eachSecret(spec, func(pointer string, s *odb.Secret) {
		if s.Ref() != projectapi.SecretPlaceholder {
			return
		}
		if existing, ok := stored[pointer]; ok {
			*s = existing
			return
		}
		field := strings.ReplaceAll(strings.TrimPrefix(pointer, "/"), "/", ".")
		faults = append(faults, odb.Fault{
			Pointer: pointer, Code: projectapi.FaultSecretMissing,
			Message: "this cluster has no secret for the field " + field + "; set it on this cluster first, or replace the placeholder with a reference such as {ref: env:NAME}",
		})
	})
	return faults.Err("retain secrets", kind+"/"+name)
}

// hideSecrets replaces the encrypted secrets of spec with placeholders and reports whether it has any.
// References to environment variables, files and credentials are portable and remain.
func hideSecrets(spec odb.Spec) (found bool) {
	eachSecret(spec, func(_ string, s *odb.Secret) {
		if !s.IsOutside() {
			*s, found = odb.SecretRef(projectapi.SecretPlaceholder), true
		}
	})
	return found
}

func eachSecret(spec odb.Spec, visit func(pointer string, s *odb.Secret)) {
	_ = odb.EachSecret(spec, func(pointer string, s *odb.Secret) error { // only the visitor could fail
		visit(pointer, s)
		return nil
	})
}
