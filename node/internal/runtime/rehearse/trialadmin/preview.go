package trialadmin

import (
	"errors"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/internal/runtime/sqlcatalog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
)

func (h Handlers) previewSample(c *endpoint.Call, in wire.Body[trialapi.SampleRequest]) (trialapi.SampleResult, error) {
	if len(in.Body.Sample) == 0 || len(in.Body.Sample) > rehearse.MaxSample {
		return trialapi.SampleResult{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the sample has %d bytes; send between 1 byte and 2 MiB", len(in.Body.Sample))
	}
	decoded, err := odb.Decode("channel", in.Body.Channel)
	if err != nil {
		return trialapi.SampleResult{}, err
	}
	channel, _ := decoded.(*odb.ChannelSpec)
	if !slices.Contains([]string{"csv", "xlsx", "json", "xml"}, channel.Body) {
		return trialapi.SampleResult{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the channel has body=%s; set it to csv, xlsx, json or xml", channel.Body)
	}
	var src *deploy.Source
	if in.Body.Package != nil {
		sources, err := deployplan.SourcesOf([]api.Package{*in.Body.Package})
		if err != nil {
			return trialapi.SampleResult{}, err
		}
		if err := deployplan.MayRun(c, sources...); err != nil {
			return trialapi.SampleResult{}, err
		}
		src = &sources[0]
	}
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return trialapi.SampleResult{}, err
	}
	defer done()
	out, err := h.Trials.Preview(c.Context(), channel, in.Body.Name, in.Body.Sample, src)
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		return trialapi.SampleResult{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%v", build)
	}
	return out, err
}

func (h Handlers) listTables(c *endpoint.Call, in wire.Name) (trialapi.SQLTables, error) {
	driver, query, err := h.catalog(c, in.Name)
	if err != nil {
		return trialapi.SQLTables{}, err
	}
	return sqlcatalog.Tables(driver, query)
}

func (h Handlers) listColumns(c *endpoint.Call, in trialapi.ListColumnsInput) (trialapi.SQLColumns, error) {
	driver, query, err := h.catalog(c, in.Name)
	if err != nil {
		return trialapi.SQLColumns{}, err
	}
	return sqlcatalog.Columns(driver, query, sqlcatalog.SQLTable{Schema: in.Schema, Name: in.Table})
}

// catalog returns the driver of a SQL connection, and a function that queries it.
func (h Handlers) catalog(c *endpoint.Call, name string) (driver string, query sqlcatalog.Query, err error) {
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return "", nil, err
	}
	outgoing, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	if !ok || outgoing.Type != "sql" {
		return "", nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "there is no SQL connection %q; list connections with signalbox connections", name)
	}
	return outgoing.Driver, func(sql string, params map[string]any, rows any) error {
		if err := h.Trials.Query(c.Context(), name, sql, params, rows); err != nil {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot read the database's catalog: %s; test the connection with signalbox ping", service.AsError(err).Message)
		}
		return nil
	}, nil
}
