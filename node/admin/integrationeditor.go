package admin

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/editor"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
)

func (a *API) integrationEditorRoutes() []route {
	const reads = " Sources and lookups can run queries and send GET requests; nothing is written."
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{
			method: get, path: "/integration-editor/gallery", role: odb.Developer, id: "integrationGallery", answer: integrations.Gallery{}, handle: integrationGallery,
			summary: "List starting models for common integrations.",
			query:   []param{{"name", "string", "name of the new integration", false}, {"zone", "string", "its time zone; default: UTC", false}},
		},
		{
			method: post, path: "/integration-editor/analyze", effect: readOnly, role: odb.Developer, id: "analyzeSample", limit: inputBody, timeout: 2 * time.Minute, quiet: true,
			body: integrations.AnalyzeRequest{}, answer: integrations.Analysis{}, handle: a.analyzeSample,
			summary: "Propose the source settings and fields of an integration from a sample." + reads,
		},
		{
			method: post, path: "/integration-editor/describe", effect: readOnly, role: odb.Developer, id: "describeTarget", limit: largeBody, timeout: 2 * time.Minute, quiet: true,
			body: integrations.DescribeRequest{}, answer: integrations.Description{}, handle: a.describeTarget,
			summary: "Get the fields of an integration's target or lookup, matched with those of the source." + reads,
		},
		{
			method: post, path: "/integration-editor/preview", effect: readOnly, role: odb.Developer, id: "previewIntegration", limit: inputBody, timeout: 2 * time.Minute, quiet: true,
			body: integrations.PreviewRequest{}, answer: integrations.Preview{}, handle: a.previewIntegration,
			summary: "Validate an integration, generate its code and run that with a sample." + reads,
		},
		{
			method: post, path: "/integration-editor/save", effect: destructive, dryRun: true, role: odb.Developer, id: "saveIntegration", limit: inputBody, timeout: 5 * time.Minute,
			body: integrations.SaveRequest{}, answer: integrations.Saved{}, handle: a.saveIntegration,
			summary: "Save an integration's package, its channel or job, and its new connections as one revision. A dry run reports the difference.",
		},
		{
			method: get, path: "/integrations/{name}/model", role: odb.Developer, id: "openIntegration", answer: integrations.Opened{}, handle: a.openIntegration,
			summary: "Get an integration's model, with the current settings of its channel or job.",
		},
	}
}

func integrationGallery(c *endpoint.Call) (any, error) {
	q := c.URL.Query()
	name, zone := cmp.Or(odb.CleanName(q.Get("name")), "integration"), cmp.Or(q.Get("zone"), "UTC")
	if len(name)+len(zone) > 1000 {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "name or zone is too long")
	}
	return editor.Gallery(name, zone), nil
}

func (a *API) analyzeSample(c *endpoint.Call) (any, error) {
	in, err := decode[integrations.AnalyzeRequest](c)
	if err != nil {
		return nil, err
	}
	return a.withEditor(c, in.Model.Name, &in.Sample, func(e editor.Editor) (any, error) { return e.Analyze(c.Context(), in) })
}

func (a *API) describeTarget(c *endpoint.Call) (any, error) {
	in, err := decode[integrations.DescribeRequest](c)
	if err != nil {
		return nil, err
	}
	return a.withEditor(c, in.Model.Name, in.Sample, func(e editor.Editor) (any, error) { return e.Describe(c.Context(), in) })
}

func (a *API) previewIntegration(c *endpoint.Call) (any, error) {
	in, err := decode[integrations.PreviewRequest](c)
	if err != nil {
		return nil, err
	}
	return a.withEditor(c, in.Model.Name, in.Sample, func(e editor.Editor) (any, error) { return e.Preview(c.Context(), in), nil })
}

// withEditor loads the sample, which may be nil, and calls run. The audit log records the messages and connections that
// are read.
func (a *API) withEditor(c *endpoint.Call, name string, sample *integrations.Sample, run func(editor.Editor) (any, error)) (any, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	var read []string
	note := func(subject string) {
		if !slices.Contains(read, subject) {
			read = append(read, subject)
			c.Notes.Looked, c.Notes.Subject = true, endpoint.Shorten(read)
		}
	}
	if sample != nil && sample.Message != "" {
		if err := a.loadSample(c, name, sample); err != nil {
			return nil, err
		}
		note("message/" + sample.Message)
	}
	return run(editor.Editor{Snapshot: snap, Trials: a.cfg.Trials, OnRead: func(connection string) { note("outgoing/" + connection) }})
}

// loadSample sets the content of a sample to the stored input of its message. Only an integration's ledger stores files.
func (a *API) loadSample(c *endpoint.Call, integration string, s *integrations.Sample) error {
	if err := c.MayReadContent(); err != nil {
		return err
	}
	if a.cfg.Ledger != nil {
		switch input, err := a.cfg.Ledger.Input(c.Context(), integration, s.Message); {
		case odb.KindOf(err) == odb.NotFound:
		case input.Form == "records":
			s.Name, s.Records = input.File, string(input.Data)
			return err
		default:
			s.Name, s.Content = input.File, input.Data
			return err
		}
	}
	content, err := a.cfg.Messages.Content(c.Context(), s.Message)
	if err != nil {
		return err
	}
	if content.Input == nil || service.HasBlob([]byte(content.Input.Text)) {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s; upload or paste the sample instead", cmp.Or(content.Omitted, "the message's content is not stored"))
	}
	s.Content = append([]byte(content.Input.Text), content.Input.Base64...)
	return nil
}

func (a *API) openIntegration(c *endpoint.Call) (any, error) {
	_, stored, err := a.storedIntegration(c, c.Param("name"))
	if err != nil {
		return nil, err
	}
	return stored.Open()
}

func (a *API) storedIntegration(c *endpoint.Call, name string) (snap *odb.Snapshot, stored editor.Stored, err error) {
	if snap, err = a.env.Newest(c.Context()); err == nil {
		stored = editor.Find(snap, name)
		stored.Files, err = a.cfg.Changes.Code.ActiveFiles(c, stored.Hash)
	}
	return snap, stored, err
}
