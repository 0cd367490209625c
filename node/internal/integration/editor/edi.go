package editor

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/wire/integrationapi"
)

// flattenEDI shows the messages of a preview by the paths of their values. lists are those of the model.
func flattenEDI(data *integrationapi.PreviewData, lists []string) {
	flat := func(record json.RawMessage) json.RawMessage {
		parsed, err := value.Parse(record)
		if err != nil {
			return record
		}
		return value.Append(nil, flatSegments(parsed, nil, lists))
	}
	for _, stage := range append([]integrationapi.PreviewStage{data.Source}, data.Steps...) {
		for i, record := range stage.Records {
			stage.Records[i] = flat(record)
		}
	}
}

// flatSegments moves the values of each single segment up to its loop.
func flatSegments(v any, path model.Path, lists []string) any {
	if list, isList := v.([]any); isList {
		for i, element := range list {
			list[i] = flatSegments(element, append(slices.Clip(path), model.Segment{List: true}), lists)
		}
		return list
	}
	if value.AsObject(v) == nil {
		return v
	}
	var flat value.Builder
	for name, member := range value.AsObject(v).All() {
		inner := append(slices.Clip(path), model.Segment{Name: name})
		if value.AsObject(member) != nil && slices.Contains(lists, inner.String()+"[]") {
			member = []any{member}
		}
		member = flatSegments(member, inner, lists)
		rest := value.AsObject(member).Filter(func(key string, v any) bool {
			isOwn := strings.HasPrefix(key, name+"-")
			if isOwn {
				flat.Set(key, v)
			}
			return !isOwn
		})
		if value.AsObject(member) == nil {
			flat.Set(name, member)
		} else if rest.Len() > 0 {
			flat.Set(name, rest)
		}
	}
	return flat.Object()
}
