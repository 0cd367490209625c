package state

import (
	"context"
	"net/http"
	"sync/atomic"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// variables reads the variables of the configuration that the node runs.
type variables struct {
	snap atomic.Pointer[odb.Snapshot]
}

func (v *variables) apply(snap *odb.Snapshot) { v.snap.Store(snap) }

type variableArgs struct {
	Name string `json:"name"`
}

func (v *variables) variableOps() map[string]service.Operation {
	return map[string]service.Operation{"variable.get": op("variable.get", v.variable)}
}

func (v *variables) variable(_ context.Context, _ *service.Call, in variableArgs) (jsonText, error) {
	if snap := v.snap.Load(); snap != nil {
		if value, ok := snap.Variable(odb.CleanName(in.Name)); ok {
			return value.Raw(), nil
		}
	}
	return nil, fault(http.StatusInternalServerError, codeNoVariable, "variable %.150q not found; create it with signalbox set variable NAME value=VALUE", in.Name)
}
