package integrationadmin

import (
	"cmp"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/editor"
	"signalbox.internal/node/internal/ops/starter"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

func integrationGallery(c *endpoint.Call, in integrationapi.IntegrationGalleryInput) (integrationapi.Gallery, error) {
	name, zone := cmp.Or(odb.CleanName(in.Name), "integration"), cmp.Or(in.Zone, "UTC")
	if len(name)+len(zone) > 1000 {
		return integrationapi.Gallery{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "name or zone is too long")
	}
	snap, err := c.Readable()
	if err != nil {
		return integrationapi.Gallery{}, err
	}
	return editor.Gallery(name, zone, editor.FreeAddress(snap)), nil
}

func (h Handlers) analyzeSample(c *endpoint.Call, in wire.Body[integrationapi.AnalyzeRequest]) (integrationapi.Analysis, error) {
	return withEditor(h, c, in.Body.Model.Name, &in.Body.Sample, func(e editor.Editor) (integrationapi.Analysis, error) {
		return e.Analyze(c.Context(), in.Body)
	})
}

func (h Handlers) describeTarget(c *endpoint.Call, in wire.Body[integrationapi.DescribeRequest]) (integrationapi.Description, error) {
	return withEditor(h, c, in.Body.Model.Name, in.Body.Sample, func(e editor.Editor) (integrationapi.Description, error) {
		return e.Describe(c.Context(), in.Body)
	})
}

func (h Handlers) previewIntegration(c *endpoint.Call, in wire.Body[integrationapi.PreviewRequest]) (integrationapi.Preview, error) {
	return withEditor(h, c, in.Body.Model.Name, in.Body.Sample, func(e editor.Editor) (integrationapi.Preview, error) {
		return e.Preview(c.Context(), in.Body), nil
	})
}

// withEditor loads the sample, which may be nil, and calls run. The audit log records the messages and connections that
// are read.
func withEditor[Out any](h Handlers, c *endpoint.Call, name string, sample *integrationapi.Sample, run func(editor.Editor) (Out, error)) (Out, error) {
	var none Out
	snap, err := c.Readable()
	if err != nil {
		return none, err
	}
	done, err := h.Env.CheckSlot(c.Context())
	if err != nil {
		return none, err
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
		if err := h.loadSample(c, name, sample); err != nil {
			return none, err
		}
		note("message/" + sample.Message)
	}
	return run(editor.Editor{Snapshot: snap, Trials: h.Trials, OnRead: func(connection string) { note("outgoing/" + connection) }})
}

// loadSample sets the content of a sample to the stored input of its message. Only an integration's ledger stores files.
func (h Handlers) loadSample(c *endpoint.Call, integration string, s *integrationapi.Sample) error {
	if err := c.MayReadContent(); err != nil {
		return err
	}
	switch input, err := h.Ledger.Input(c.Context(), integration, s.Message, c.Content()); {
	case odb.KindOf(err) == odb.NotFound:
	case input.Form == "records":
		s.Name, s.Records = input.File, string(input.Data)
		return err
	default:
		s.Name, s.Content = input.File, input.Data
		return err
	}
	content, err := h.Messages.Content(c.Context(), s.Message, c.Content())
	if err != nil {
		return err
	}
	if content.Input == nil || service.HasBlob([]byte(content.Input.Text)) {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s; upload or paste the sample instead", cmp.Or(content.Omitted, "the message's content is not stored"))
	}
	s.Content = append([]byte(content.Input.Text), content.Input.Base64...)
	return nil
}

func (h Handlers) openIntegration(c *endpoint.Call, in wire.Name) (integrationapi.Opened, error) {
	_, stored, err := h.storedIntegration(c, in.Name)
	if err != nil {
		return integrationapi.Opened{}, err
	}
	return stored.Open()
}

func (h Handlers) storedIntegration(c *endpoint.Call, name string) (snap *odb.Snapshot, stored editor.Stored, err error) {
	if snap, err = h.Env.Newest(c.Context()); err == nil {
		stored = editor.Find(snap, name)
		stored.Files, err = h.Changes.Code.ActiveFiles(c, stored.Hash)
	}
	return snap, stored, err
}

func starterCode(_ *endpoint.Call, in wire.Body[integrationapi.CodeRequest]) (integrationapi.Code, error) {
	return starter.Generate(in.Body)
}
