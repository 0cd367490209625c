package effective

import (
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// These patterns match the unedited code of every release.
var (
	serviceName  = regexp.MustCompile(`(?m)^  name: (".*"),\r?$`)
	inputComment = regexp.MustCompile(`(?m)^// Input: (.*)`)
	sourceCall   = regexp.MustCompile(`(?s)\nexport const integration: .*?\n  source: (?:message|unpack)\((.*?)\n  \w`) // of earlier releases
	sourceOption = regexp.MustCompile(`[{,]\s+(format|charset|attachments): ("(?:[^"\\]|\\.)*")`)
)

// triggerErrors rejects a model that needs other definitions than the package's stored code. Both are generated
// together, so the code shows which channel, job and queues accompany the package, on any cluster. An edited file shows
// nothing.
func triggerErrors(files map[string][]byte, m model.Model, result generate.Result) []engine.Message {
	storedMain, main := string(files[generate.MainFile]), result.Files[generate.MainFile]
	storedCode, code := string(files[generate.IntegrationFile]), result.Files[generate.IntegrationFile]
	if !generate.Intact(storedMain) {
		storedMain = main
	}
	if !generate.Intact(storedCode) {
		storedCode = code
	}
	readsInput, stored := sourceOf(storedCode, m.Source)
	needsInput, _ := sourceOf(code, m.Source)
	acknowledges := func(code string) bool { return strings.Contains(code, "message?.tcp") }
	var what string
	switch {
	case !slices.Equal(servicesOf(storedMain), servicesOf(main)):
		what = "another service or other queues"
	case readsInput != needsInput, acknowledges(storedMain) != acknowledges(main):
		what = "another kind of channel or job"
	case !generate.DecodesAlike(stored, m.Source):
		what = "other settings of its channel"
	default:
		return nil
	}
	text := "it now needs " + what + " than it was generated for; run signalbox generate, then deploy the package and apply its definitions"
	return []engine.Message{{File: model.File, Text: text}}
}

func servicesOf(main string) (names []string) {
	for _, match := range serviceName.FindAllStringSubmatch(main, -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return names
}

// sourceOf reports whether code reads the input of its call, and returns s with the format that it reads.
func sourceOf(code string, s model.Source) (readsInput bool, _ model.Source) {
	settings := inputComment.FindStringSubmatch(code)
	if settings == nil {
		settings = sourceCall.FindStringSubmatch(code)
	}
	if settings == nil {
		return false, s
	}
	options := map[string]string{}
	for _, match := range sourceOption.FindAllStringSubmatch(settings[1], -1) {
		var value string
		if json.Unmarshal([]byte(match[2]), &value) == nil {
			options[match[1]] = value
		}
	}
	s.Format, s.Charset, s.Attachments = options["format"], options["charset"], options["attachments"]
	return true, s
}

// differences warns about the channel, job and queues of a configuration that are not as the model describes them.
// An integration that nothing calls yet has none.
func differences(snap *odb.Snapshot, result generate.Result) (warnings []engine.Message) {
	if len(callersOf(snap, result.Service)) == 0 {
		return nil
	}
	for _, wanted := range slices.Concat(result.Definitions, result.Queues) {
		if difference := differenceOf(snap, wanted); difference != "" {
			text := difference + "; a deployment changes no channel or job, so run signalbox generate if you have not, and apply the definitions"
			warnings = append(warnings, engine.Message{File: model.File, Text: text})
		}
	}
	return warnings
}

// differenceOf ignores the settings that a model omits, because an operator may have set them.
func differenceOf(snap *odb.Snapshot, wanted generate.Definition) string {
	service, _ := wanted.Spec["service"].(string)
	callers := slices.DeleteFunc(callersOf(snap, service), func(d odb.Definition) bool { return d.Kind != wanted.Kind })
	if len(callers) == 0 {
		return "the cluster lacks " + wanted.Kind + "/" + wanted.Name
	}
	named := slices.IndexFunc(callers, func(d odb.Definition) bool { return d.Name == wanted.Name })
	deployed := callers[max(0, named)] // it can be renamed
	spec, encodeErr := json.Marshal(wanted.Spec)
	want, wantErr := odb.ParseValues(wanted.Kind, spec)
	have, haveErr := odb.ParseValues(deployed.Kind, odb.BoundSpec(deployed.Spec))
	if err := errors.Join(encodeErr, wantErr, haveErr); err != nil {
		return "cannot compare " + deployed.Key() + " with this file: " + err.Error()
	}
	var names []string
	for pointer, value := range want {
		if have[pointer].JSON != value.JSON {
			names = append(names, strings.ReplaceAll(pointer[1:], "/", "."))
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return deployed.Key() + " differs from this file in " + strings.Join(names, ", ")
}

func callersOf(snap *odb.Snapshot, service string) []odb.Definition {
	var callers []odb.Definition
	for _, d := range odb.Each[*odb.ChannelSpec](snap) {
		if d.S.Service == service {
			callers = append(callers, d.Definition)
		}
	}
	for _, d := range odb.Each[*odb.JobSpec](snap) {
		if d.S.Service == service {
			callers = append(callers, d.Definition)
		}
	}
	return callers
}
