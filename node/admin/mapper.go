package admin

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/editor"
	"signalbox.internal/node/internal/ops/deployment"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/sqlcatalog"
	"signalbox.internal/node/internal/runtime/trial"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Previews provide what the console's mapper shows; *trial.Runner implements it.
type Previews interface {
	// Preview returns a [*engine.BuildError] if the package does not compile.
	Preview(ctx context.Context, channel *odb.ChannelSpec, name string, sample []byte, src *deploy.Source) (trial.SampleResult, error)
	editor.Trials
}

func (a *API) mapperRoutes() []route {
	return []route{
		{
			method: http.MethodPost, path: "/channels/preview", effect: readOnly, role: odb.Developer, id: "previewSample", limit: 4 * smallBody, timeout: 2 * time.Minute, quiet: true,
			body: trial.SampleRequest{}, answer: trial.SampleResult{}, handle: a.previewSample,
			summary: "Read a sample as a channel would, and optionally pass it to undeployed code that cannot use connections. Python requires the admin role.",
		},
		{
			method: http.MethodGet, path: "/connections/{name}/tables", role: odb.Developer, id: "listTables", answer: sqlcatalog.SQLTables{}, handle: a.listTables,
			summary: "List the tables of a PostgreSQL, MySQL, MariaDB or SQLite connection.",
		},
		{
			method: http.MethodGet, path: "/connections/{name}/columns", role: odb.Developer, id: "listColumns", answer: sqlcatalog.SQLColumns{}, handle: a.listColumns,
			summary: "Get the writable columns and unique keys of a table.",
			query:   []param{{"table", "string", "name of the table", true}, {"schema", "string", "PostgreSQL schema; default: the connection's current schema", false}},
		},
	}
}

func (a *API) previewSample(c *endpoint.Call) (any, error) {
	in, err := decode[trial.SampleRequest](c)
	if err != nil {
		return nil, err
	}
	if len(in.Sample) == 0 || len(in.Sample) > trial.MaxSample {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the sample has %d bytes; send between 1 byte and 2 MiB", len(in.Sample))
	}
	decoded, err := odb.Decode("channel", in.Channel)
	if err != nil {
		return nil, err
	}
	channel, _ := decoded.(*odb.ChannelSpec)
	if !slices.Contains([]string{"csv", "xlsx", "json", "xml"}, channel.Body) {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the channel has body=%s; set it to csv, xlsx, json or xml", channel.Body)
	}
	var src *deploy.Source
	if in.Package != nil {
		sources, err := deployment.SourcesOf([]api.Package{*in.Package})
		if err != nil {
			return nil, err
		}
		if err := deployment.MayRun(c, sources...); err != nil {
			return nil, err
		}
		src = &sources[0]
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	out, err := a.cfg.Trials.Preview(c.Context(), channel, in.Name, in.Sample, src)
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%v", build)
	}
	return out, err
}

func (a *API) listTables(c *endpoint.Call) (any, error) {
	driver, query, err := a.catalog(c)
	if err != nil {
		return nil, err
	}
	return sqlcatalog.Tables(driver, query)
}

func (a *API) listColumns(c *endpoint.Call) (any, error) {
	driver, query, err := a.catalog(c)
	if err != nil {
		return nil, err
	}
	q := c.URL.Query()
	return sqlcatalog.Columns(driver, query, sqlcatalog.SQLTable{Schema: q.Get("schema"), Name: q.Get("table")})
}

// catalog returns the driver of the SQL connection in the path, and a function that queries it.
func (a *API) catalog(c *endpoint.Call) (driver string, query sqlcatalog.Query, err error) {
	name := c.Param("name")
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return "", nil, err
	}
	outgoing, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	if !ok || outgoing.Type != "sql" {
		return "", nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "there is no SQL connection %q; list connections with signalbox connections", name)
	}
	return outgoing.Driver, func(sql string, params map[string]any, rows any) error {
		if err := a.cfg.Trials.Query(c.Context(), name, sql, params, rows); err != nil {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot read the database's catalog: %s; test the connection with signalbox ping", service.AsError(err).Message)
		}
		return nil
	}, nil
}
