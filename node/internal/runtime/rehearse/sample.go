package rehearse

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// Limits of a preview.
const (
	MaxSample        = 2 << 20 // bytes
	maxSampleRecords = 1000
	maxUnpacked      = 100 << 20 // bytes of a compressed sample
	maxSampleOutput  = 8 << 20   // bytes of JSON
)

// SampleRequest is an alias for [trialapi.SampleRequest].
type SampleRequest = trialapi.SampleRequest

// SampleResult is an alias for [trialapi.SampleResult].
type SampleResult = trialapi.SampleResult

// Preview reads a sample with a channel's readers and, unless src is nil, passes it to the
// channel's service in src. A bad sample or a failure of the code is a result. A package that
// does not compile is an [*engine.BuildError].
func (r *Runner) Preview(ctx context.Context, channel *odb.ChannelSpec, name string, sample []byte, src *deploy.Source) (SampleResult, error) {
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	rules, err := payload.RulesOf(channel)
	if err != nil {
		return SampleResult{}, odb.Errorf(odb.Invalid, "preview sample", name, "%v", err)
	}
	in := sampleReader{rules: rules, channel: channel, name: name, sample: sample}
	if src == nil {
		return in.read(ctx), nil
	}
	services, err := r.cfg.Services.Undeployed(ctx, *src)
	if err != nil {
		return SampleResult{}, err
	}
	defer services.Close()
	info, _ := services.Get(channel.Service)
	if info.Package != src.Name {
		return SampleResult{}, odb.Errorf(odb.Invalid, "preview sample", name, "the package %s has no service %s; set service in the channel", src.Name, channel.Service)
	}
	in.schema, in.validator = info.Input, services.Validator(channel.Service)
	out := in.read(ctx)
	if out.Error != "" {
		return out, nil
	}
	host, err := service.NewHost(r.cfg.Local, new(recorder).guard(r.cfg.External))
	if err != nil {
		return SampleResult{}, fmt.Errorf("prepare preview: %w", err)
	}
	invoker := service.NewInvoker(service.Config{Registry: services, Host: host, Log: slog.New(slog.DiscardHandler), Timeout: r.cfg.Timeout, Spool: r.cfg.Spool})
	reply, err := invoker.Invoke(ctx, &service.Call{Service: channel.Service, Channel: "admin", Input: []byte(out.Output)})
	return withOutput(out, reply, err), nil
}

// withOutput sets either the output or the error.
func withOutput(s SampleResult, output []byte, err error) SampleResult {
	s.Output = ""
	switch failure, ok := errors.AsType[*service.Error](err); {
	case ok:
		s.Error = textlimit.Bytes(failure.Message, maxText)
	case err != nil:
		s.Error = textlimit.Bytes(records.Reason(err), maxText)
	case len(output) > maxSampleOutput:
		s.Error = "the result is larger than 8 MiB of JSON; use a smaller sample"
	default:
		s.Output = string(output)
	}
	return s
}

// sampleReader converts a sample to the input of a service.
type sampleReader struct {
	rules     *payload.Rules
	channel   *odb.ChannelSpec
	name      string
	sample    []byte
	schema    json.RawMessage    // nil without a service
	validator *service.Validator // likewise
}

func (s sampleReader) read(ctx context.Context) SampleResult {
	out := SampleResult{Rejects: []trialapi.RejectedRecord{}}
	if s.channel.File.Batch == 0 {
		input, err := s.rules.Input(s.sample, payload.Media{Kind: s.channel.Body, DefaultCharset: s.channel.File.Charset}, s.schema, nil)
		return withOutput(out, input, err)
	}
	file, err := records.Open(ctx, records.Source{Name: s.name, Content: section(s.sample), MaxSize: maxUnpacked, Stage: stage}, s.rules.RecordOptions())
	if err != nil {
		return withOutput(out, nil, err)
	}
	defer file.Close()
	batches := s.rules.Batches(file, maxSampleRecords)
	first, err := batches.Next(s.schema, s.validator)
	if err == io.EOF { //nolint:errorlint // a wrapped one means a truncated file
		return withOutput(out, []byte("[]"), nil)
	}
	if err == nil {
		_, next := batches.Next(s.schema, s.validator)
		for _, reject := range first.Rejects {
			out.Rejects = append(out.Rejects, trialapi.RejectedRecord{File: reject.File, Line: reject.Line, Field: reject.Field, Error: reject.Error, Record: reject.Record})
		}
		out.More = next != io.EOF //nolint:errorlint // as above
	}
	return withOutput(out, first.Input, err)
}

func section(content []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))
}

// stage holds a compressed workbook in memory.
func stage(from io.Reader) (*io.SectionReader, func(), error) {
	content, err := io.ReadAll(io.LimitReader(from, MaxSample+1))
	if len(content) > MaxSample {
		err = cmp.Or(err, errors.New("the workbook in the archive is larger than 2 MiB; use a smaller sample"))
	}
	return section(content), func() {}, err
}
