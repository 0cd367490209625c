package rehearse

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textlimit"
)

// IntegrationPreview is a run of an integration that starts none of its targets.
type IntegrationPreview struct {
	Package deploy.Source                        `json:"-"`
	Service string                               `json:"-"`
	Input   func(*service.Blobs) ([]byte, error) `json:"-"`
	OnRead  func(connection string)              `json:"-"` // called before each query or request, one at a time
	// ColumnTypes makes a query return one row that has the database's type name for each column.
	ColumnTypes bool `json:"-"`

	Records json.RawMessage `json:"records,omitempty"` // replace the source
	Meta    map[string]any  `json:"meta,omitempty"`
}

// PreviewIntegration returns the output of a service that can only read from connections. Errors
// are as in [Runner.Preview].
func (r *Runner) PreviewIntegration(ctx context.Context, p IntegrationPreview) (SampleResult, error) {
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	blobs := service.NewBlobs(r.cfg.Spool)
	defer blobs.Close()
	input, err := p.Input(blobs)
	if err != nil {
		return withOutput(SampleResult{}, nil, err), nil
	}
	services, err := r.cfg.Services.Undeployed(ctx, p.Package)
	if err != nil {
		return SampleResult{}, err
	}
	defer services.Close()
	rec := &recorder{}
	host, err := service.NewHost(r.cfg.Local, r.readingOperations(p.OnRead, p.ColumnTypes), rec.ledger(&p))
	if err != nil {
		return SampleResult{}, fmt.Errorf("prepare preview: %w", err)
	}
	invoker := service.NewInvoker(service.Config{Registry: services, Host: host, Tracer: trace.New(rec), Log: slog.New(rec), Timeout: r.cfg.Timeout, Spool: r.cfg.Spool})
	reply, err := invoker.Invoke(ctx, &service.Call{Service: p.Service, Channel: "admin", Input: input, Blobs: blobs})
	out := withOutput(SampleResult{}, reply, err)
	rec.mu.Lock()
	defer rec.mu.Unlock()
	out.Error = cmp.Or(textlimit.Bytes(rec.fault.Message, maxText), out.Error) // err hides the cause from callers
	return out, nil
}

// ledger returns the operations integration.* of a trial. They store nothing, and log rejected records.
func (r *recorder) ledger(preview *IntegrationPreview) map[string]service.Operation {
	return map[string]service.Operation{
		"integration.begin": func(ctx context.Context, c *service.Call, _ json.RawMessage) (any, error) {
			received := time.Now()
			if c.Message != nil {
				received = c.Message.Time
			}
			begun := map[string]any{"run": strings.ToLower(rand.Text()[:12]), "time": received.UTC().Format(time.RFC3339), "resumed": false}
			if preview != nil {
				begun["run"], begun["preview"] = "preview", preview
			}
			if claim := deadletter.ResentRecord(ctx, c); claim != nil {
				state, _ := c.Message.Meta["state"].(string)
				begun["resend"] = map[string]any{"id": claim.Record.ID, "delivered": append([]string{}, claim.Record.Delivered...), "state": json.RawMessage(cmp.Or(state, "null"))}
			}
			return begun, nil
		},
		"integration.checkTable":     func(context.Context, *service.Call, json.RawMessage) (any, error) { return nil, nil },
		"integration.forgetQueued":   func(context.Context, *service.Call, json.RawMessage) (any, error) { return nil, nil },
		"integration.marked":         func(context.Context, *service.Call, json.RawMessage) (any, error) { return []int{}, nil },
		"integration.mirror":         func(context.Context, *service.Call, json.RawMessage) (any, error) { return nil, nil }, // a trial removes no rows
		"integration.isTruncated":    func(context.Context, *service.Call, json.RawMessage) (any, error) { return false, nil },
		"integration.hasUnknownMail": func(context.Context, *service.Call, json.RawMessage) (any, error) { return false, nil },
		"integration.commit": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
			var commit struct {
				Rejected []struct {
					Line   int
					Reason string
				}
			}
			err := json.Unmarshal(args, &commit)
			for _, record := range commit.Rejected {
				r.log(fmt.Sprintf("warn record %d is rejected: %s", record.Line, record.Reason))
			}
			return nil, err
		},
	}
}
