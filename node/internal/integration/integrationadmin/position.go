package integrationadmin

import (
	"cmp"
	"context"
	"net/http"
	"reflect"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/ops/consequence"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/internal/runtime/pipeline/memory"
	"signalbox.internal/node/internal/runtime/pipeline/source/position"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// Positions has the positions of the integrations that load only new records; see [ledger.Ledger].
type Positions interface {
	Position(ctx context.Context, o ledger.PositionOwner) (p memory.Position, held string, err error)
	SetPosition(ctx context.Context, o ledger.PositionOwner, value string) error
	ConfirmPosition(ctx context.Context, o ledger.PositionOwner) error
}

// positioned is a deployed integration with a position.
type positioned struct {
	ledger.PositionOwner
	name     string
	settings *pipeline.Position
}

func (h Handlers) positionedIntegration(c *endpoint.Call, name string) (positioned, error) {
	in, _, err := h.deployedIntegration(c, name)
	if err != nil {
		return positioned{}, err
	}
	settings := generate.PositionOf(in.Model.Source)
	if settings == nil {
		return positioned{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "integration %s has no position; to load only new records, set source.position", in.Name)
	}
	service, field := in.Services[0], store.PositionField{Path: settings.Field, Type: settings.Type}
	return positioned{ledger.PositionOwner{Service: service.Definition, Version: service.S.Hash, Field: field}, in.Name, settings}, nil
}

func (h Handlers) storedPosition(ctx context.Context, in positioned) (integrationapi.StoredPosition, error) {
	p, held, err := h.Ledger.Position(ctx, in.PositionOwner)
	out := integrationapi.StoredPosition{
		Field: in.Field.Path, Type: in.Field.Type, Value: p.Value, From: cmp.Or(p.From, in.settings.Start), Moved: p.Moved, Held: held,
	}
	if held == integrationapi.PositionChanged {
		out.FormerField, out.FormerType = p.Field.Path, p.Field.Type
	}
	return out, err
}

func (h Handlers) showIntegrationPosition(c *endpoint.Call, request wire.Name) (integrationapi.StoredPosition, error) {
	in, err := h.positionedIntegration(c, request.Name)
	if err != nil {
		return integrationapi.StoredPosition{}, err
	}
	return h.storedPosition(c.Context(), in)
}

func (h Handlers) setIntegrationPosition(c *endpoint.Call, request wire.NameAndBody[integrationapi.PositionChange]) (out integrationapi.StoredPosition, err error) {
	in, err := h.positionedIntegration(c, request.Name)
	if err != nil {
		return out, err
	}
	before, err := h.storedPosition(c.Context(), in)
	if err != nil && !memory.IsDamagedPosition(err) {
		return out, err
	}
	switch change := request.Body; change {
	case integrationapi.PositionChange{Confirm: true}:
		err = h.Ledger.ConfirmPosition(c.Context(), in.PositionOwner)
	case integrationapi.PositionChange{Reset: true}:
		err = h.Ledger.SetPosition(c.Context(), in.PositionOwner, "")
	default:
		err = h.setPositionValue(c.Context(), in, change, before)
	}
	if err != nil {
		return out, err
	}
	out, err = h.storedPosition(c.Context(), in)
	c.Audit("integration position set", "integration", in.name, "before", before.From, "after", out.From)
	return out, err
}

func (h Handlers) setPositionValue(ctx context.Context, in positioned, change integrationapi.PositionChange, before integrationapi.StoredPosition) error {
	if change.Value == "" || change.Reset || change.Confirm {
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the request must have exactly one of value, reset and confirm")
	}
	like := before.Value
	if before.Held == integrationapi.PositionChanged {
		like = ""
	}
	value, err := position.Normalize(in.settings, change.Value, like)
	if err != nil {
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the position %v", err)
	}
	if position.IsFuture(in.settings, value, h.Env.Now()) {
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the position %s is in the future, so the changes until then would never be loaded; check its time zone", value)
	}
	return h.Ledger.SetPosition(ctx, in.PositionOwner, value)
}

// warnOfPosition reports a save after which the runs wait for an operator, or that does not reach earlier records.
func (s *integrationSave) warnOfPosition() {
	opened, err := s.stored.Open()
	if err != nil {
		return // it is new, or has no model to compare
	}
	old, now := generate.PositionOf(opened.Model.Source), generate.PositionOf(s.in.Model.Source)
	if old != nil && now != nil && (old.Field != now.Field || old.Type != now.Type) {
		s.warn(consequence.PositionField.New())
	}
	if old != nil && now != nil && !reflect.DeepEqual(opened.Model.Targets, s.in.Model.Targets) {
		s.warn(onlyNewRecords.New())
	}
}
