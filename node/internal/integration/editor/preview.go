package editor

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
)

// previewName replaces the name of a model in a preview, because that may not be valid yet.
const previewName = "integration-preview"

// Preview validates a model, generates its files, and runs it with the sample, if there is one.
func (e Editor) Preview(ctx context.Context, in integrationapi.PreviewRequest) integrationapi.Preview {
	warnings := e.CheckTables(ctx, &in.Model)
	generated := generate.Generate(in.Model)
	out := integrationapi.Preview{Problems: append([]model.Problem{}, slices.Concat(generated.Problems, unchosenGroups(in.Model), localListener(in.Model), warnings)...), Stages: generate.Stages(in.Model), Files: generated.Files}
	sample := sampleOf(in.Model, in.Sample)
	out.Terms = propose.Terms[in.Model.Source.Format]
	out.Conditions = conditionsOf(out.Stages, nil, in.Model.Source.Format)
	if isEmpty(sample) {
		out.Problems = awaitingSample(out.Problems)
		return out
	}
	data, err := e.run(ctx, in.Model, sample)
	out.Data, out.Error = data, reason(err)
	if err != nil {
		return out
	}
	if in.Model.Source.Format == "hl7" {
		flattenHL7(data)
	} else if out.Terms != nil {
		flattenEDI(data, out.Stages[len(out.Stages)-1].Lists)
	}
	out.Conditions = conditionsOf(out.Stages, data, in.Model.Source.Format)
	for list, stages := range map[string][]integrationapi.PreviewStage{"steps": data.Steps, "targets": data.Targets} {
		for i := range stages {
			stages[i].Incomplete = errorAt(out.Problems, fmt.Sprintf("%s.%d", list, i)) != nil
		}
	}
	return out
}

// unchosenGroups reports a group whose fields are still to be chosen. Its code is valid, but combines all records.
func unchosenGroups(m model.Model) (problems []model.Problem) {
	for i, step := range m.Steps {
		if step.Group != nil && step.Group.By != nil && len(step.Group.By) == 0 {
			problems = append(problems, model.Problem{At: fmt.Sprintf("steps.%d.group.by", i), Code: "required", Message: "is required", Args: map[string]string{}})
		}
	}
	return problems
}

// errorAt returns the first validation error in a part of a model, such as steps.0.
func errorAt(problems []model.Problem, at string) error {
	if i := slices.IndexFunc(problems, func(p model.Problem) bool { return !p.Warning && strings.HasPrefix(p.At+".", at+".") }); i >= 0 {
		return errors.New(problems[i].At + ": " + problems[i].Message)
	}
	return nil
}

// run passes a sample to a model.
func (e Editor) run(ctx context.Context, m model.Model, s integrationapi.Sample) (*integrationapi.PreviewData, error) {
	s = withExampleReadings(&m.Source, s)
	if err := checkSample(m.Source, s); err != nil {
		return nil, err
	}
	m.Name, m.Service, m.Sample = previewName, "", ""
	if len(s.Content) > 0 {
		m.Source = readingContent(m.Source)
	}
	generated := generate.Generate(m)
	if err := errors.Join(errorAt(generated.Problems, "source.query"), errorAt(generated.Problems, "source.request")); err != nil && s.Fetch {
		return nil, err
	}
	post, err := allowsPost(m, s)
	if err != nil {
		return nil, err
	}
	result, err := e.Trials.PreviewIntegration(ctx, rehearse.IntegrationPreview{
		Package: previewPackage(generated), Service: generated.Service, Records: json.RawMessage(s.Records), Meta: metaOf(m, s), OnRead: e.OnRead, ColumnTypes: e.columnTypes,
		Input: func(blobs *service.Blobs) ([]byte, error) { return e.input(m, s, blobs) }, AllowsPost: post, Files: filesOf(s),
	})
	if err != nil {
		return nil, err
	}
	if result.Error != "" {
		return nil, errors.New(result.Error)
	}
	var data integrationapi.PreviewData
	var causes struct{ Rejected []*base.Cause } // each rejection has its code and parameters beside its reason
	if err := cmp.Or(json.Unmarshal([]byte(result.Output), &data), json.Unmarshal([]byte(result.Output), &causes)); err != nil {
		return nil, fmt.Errorf("read the result of the preview: %w", err)
	}
	for i, cause := range causes.Rejected {
		if cause != nil && cause.Code != "" {
			data.Rejected[i].Cause = cause
		}
	}
	return &data, nil
}

// previewPackage omits the model's file, because an invalid one is previewed too.
func previewPackage(generated generate.Result) deploy.Source {
	files := map[string][]byte{engine.ModelModule: []byte(generated.Module)}
	for _, path := range generate.CodeFiles {
		files[path] = []byte(generated.Files[path])
	}
	return deploy.Source{Name: previewName, Files: files, Direct: effective.Direct(files, generated)}
}

// readingContent returns a source that reads pasted rows or a pasted response, instead of a query or request.
func readingContent(source model.Source) model.Source {
	if source.Request != nil {
		source.Records = source.Request.Records
	}
	if generate.Downloads(source) {
		source.Request, source.Job, source.Channel = nil, nil, object{"transport": "file", "connection": previewName}
		source.Format = cmp.Or(source.Format, "json")
	}
	if source.Query != nil || source.Request != nil {
		source.QueryRows, source.PastedQuery = source.Query != nil, source.Query
		source.Query, source.Request, source.Format = nil, nil, "json"
	}
	return source
}
