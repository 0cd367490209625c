package supportadmin

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/logapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/odb"
)

// The limits of the long lists in the support bundle.
const (
	bundledLines    = 20_000
	bundledMessages = 200
	bundledChanges  = 50
)

// bundled is a part of the support bundle: a file, or one of each node.
type bundled struct {
	supportapi.SupportPart
	file  func(*endpoint.Call) ([]byte, error)
	nodes string // what each node is asked for
}

// bundle lists the parts of the support bundle.
func (h Handlers) bundle() []bundled {
	part := func(name, files, help string) supportapi.SupportPart {
		return supportapi.SupportPart{Name: name, Files: files, Help: help}
	}
	return []bundled{
		{part("status", "status.json", "cluster summary: versions, nodes, warnings and addresses"), asJSON(h.Status.Status), ""},
		{part("nodes", "nodes.json", "each node's health, connections, inactive definitions and metrics"), asJSON(h.bundledNodes), ""},
		{part("problems", "problems.json", "definitions that a node could not activate, and why"), asJSON(h.Status.Problems), ""},
		{part("configuration", "configuration.yaml", "all definitions, without their secrets"), bundledDefinitions, ""},
		{part("changes", "changes.json", "recent changes: actor, time, subject and reason, without their content and business keys"), asJSON(bundledRevisions), ""},
		{part("logs", "logs.jsonl", "recent log lines from all nodes"), h.bundledLogs, ""},
		{part("messages", "messages.json", "recent failed messages, without their content and business keys"), asJSON(h.bundledMessages), ""},
		{part("system", "NODE/system.json", "each node's system information, memory, disk and local settings"), nil, "system"},
		{part("figures", "NODE/metrics.txt", "each node's metrics in Prometheus format"), nil, "metrics"},
		{part("goroutines", "NODE/goroutines.txt", "each node's goroutine stacks, without any values"), nil, "goroutines"},
	}
}

// asJSON turns a handler into the content of a file.
func asJSON[Out any](handler func(*endpoint.Call, wire.None) (Out, error)) func(*endpoint.Call) ([]byte, error) {
	return func(c *endpoint.Call) ([]byte, error) {
		out, err := handler(c, wire.None{})
		if err != nil {
			return nil, err
		}
		return json.MarshalIndent(out, "", "  ")
	}
}

// zipped generates the parts and archives them. errors.txt lists those that failed.
func (h Handlers) zipped(c *endpoint.Call, parts []bundled) ([]byte, error) {
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	var faults strings.Builder
	add := func(name string, text []byte, err error) error {
		if err != nil {
			fmt.Fprintf(&faults, "%s: %s\n", name, redact.Text(err.Error()))
			return nil
		}
		w, err := z.CreateHeader(&zip.FileHeader{Name: "signalbox-support/" + name, Method: zip.Deflate, Modified: c.Env.Now().UTC()})
		if err != nil {
			return err
		}
		_, err = w.Write([]byte(redact.Text(c.Env.Mask(string(text)))))
		return err
	}
	for _, p := range parts {
		if p.file != nil {
			text, err := p.file(c)
			if err := add(p.Files, text, err); err != nil {
				return nil, err
			}
			continue
		}
		for _, n := range h.Diagnosis.CollectReports(c.Context(), p.nodes) {
			var err error
			if n.Error != "" {
				err = fmt.Errorf("%s", n.Error)
			}
			if err := add(strings.Replace(p.Files, "NODE", n.Node, 1), n.Text, err); err != nil {
				return nil, err
			}
		}
	}
	if faults.Len() > 0 {
		if err := add("errors.txt", []byte(faults.String()), nil); err != nil {
			return nil, err
		}
	}
	err := z.Close()
	return out.Bytes(), err
}

func (h Handlers) bundledNodes(c *endpoint.Call, _ wire.None) ([]nodeapi.NodeDetail, error) {
	var out []nodeapi.NodeDetail
	for _, n := range h.Cluster.Nodes(c.Context()) {
		d, err := h.Cluster.Node(c.Context(), n.Name)
		if err != nil {
			d = nodeapi.NodeDetail{Node: n, Error: err.Error()}
		}
		out = append(out, d)
	}
	return out, nil
}

func bundledDefinitions(c *endpoint.Call) ([]byte, error) {
	return odb.FormatDocuments(slices.Collect(c.Env.Running().All()))
}

func bundledRevisions(c *endpoint.Call, _ wire.None) ([]revisionapi.Revision, error) {
	revisions, err := c.Env.Store.History(c.Context(), odb.HistoryQuery{Limit: bundledChanges})
	out := make([]revisionapi.Revision, len(revisions))
	for i, r := range revisions {
		out[i] = changeset.RevisionOf(r, false, nil)
	}
	return out, err
}

func (h Handlers) bundledMessages(c *endpoint.Call, _ wire.None) (messageapi.Messages, error) {
	page, err := h.Messages.List(c.Context(), messageapi.MessageQuery{Outcome: []string{"failed"}, Limit: bundledMessages}, content.Permission{})
	for i := range page.Items {
		page.Items[i].Keys = nil // they come from the content, and a bundle leaves the organization
	}
	return page, err
}

// bundledLogs writes one JSON object a line, the oldest first.
func (h Handlers) bundledLogs(c *endpoint.Call) ([]byte, error) {
	var pages [][]logapi.LogLine
	for n, q := 0, (logapi.LogQuery{Limit: 5000}); n < bundledLines; {
		page, err := h.Logs.Lines(c.Context(), q)
		if err != nil {
			return nil, err
		}
		pages = append(pages, page.Items)
		n += len(page.Items)
		if q.Before = page.Older; q.Before == "" {
			break
		}
	}
	var out bytes.Buffer
	to := json.NewEncoder(&out)
	to.SetEscapeHTML(false)
	for _, page := range slices.Backward(pages) {
		for _, line := range page {
			if err := to.Encode(line); err != nil {
				return nil, err
			}
		}
	}
	return out.Bytes(), nil
}
