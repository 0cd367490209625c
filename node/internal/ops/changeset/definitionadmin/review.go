package definitionadmin

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

// reviewSetting decides the setting for which the to-do list has a definition.
func (h Handlers) reviewSetting(c *endpoint.Call, in definitionapi.ReviewSettingInput) (definitionapi.Written, error) {
	if err := changeset.MayChangeKind(c, in.Kind); err != nil {
		return definitionapi.Written{}, err
	}
	snap, def, err := c.Find(in.Kind, odb.CleanName(in.Name))
	if err != nil {
		return definitionapi.Written{}, err
	}
	undecided, err := h.Changes.Adoption.Undecided(c.Context(), snap)
	if err != nil {
		return definitionapi.Written{}, err
	}
	i := slices.IndexFunc(undecided, func(s adoption.Setting) bool { return s.Concerns(def) })
	if i < 0 {
		return definitionapi.Written{}, conflict(def, "%s has no setting to review; another user may have decided it", def.Key())
	}
	if in.Body.Adopt {
		return h.adopt(c, undecided[i])
	}
	return h.keep(c, undecided[i])
}

func (h Handlers) adopt(c *endpoint.Call, s adoption.Setting) (definitionapi.Written, error) {
	def := s.Definition
	if s.Integrations != nil {
		return definitionapi.Written{}, odb.Errorf(odb.Invalid, "review", def.Key(), "there is no value to adopt: %s", s.Reason)
	}
	if s.Safe == "" {
		return definitionapi.Written{}, odb.Errorf(odb.Invalid, "review", def.Key(), "the safe value of %s is not known; set that field in the definition", s.Field)
	}
	return h.save(c, target{def.Kind, def.Name, condition{version: def.Version}, "adopt the safe value of " + s.Field, ""}, s.Adopted())
}

func (h Handlers) keep(c *endpoint.Call, s adoption.Setting) (definitionapi.Written, error) {
	def := s.Definition
	if !s.Pinned {
		return definitionapi.Written{}, odb.Errorf(odb.Invalid, "review", def.Key(), "%s cannot be kept: %s", s.Field, s.Reason)
	}
	if err := h.Changes.Adoption.Keep(c.Context(), s); err != nil {
		return definitionapi.Written{}, err
	}
	c.Audit("pinned setting kept", "definition", def.Key(), "field", s.Field)
	return definitionapi.Written{Definition: def.Public(), Running: h.Changes.Runs(def.Revision)}, nil
}
