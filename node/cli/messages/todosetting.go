package messages

import "signalbox.internal/node/wire/todoapi"

func settingChoices(item todoapi.TodoItem) []choice {
	s := item.Setting
	review := suggest("review", s.Kind, item.Subject)
	choices := []choice{choose("to set the safe value:", review.with("--adopt"))}
	switch {
	case s.Integrations != nil:
		choices[0] = choose("to edit integration.yaml as a file:", suggest("export").with("--project", "FOLDER"))
	case !s.Adoptable:
		choices[0] = choose("to correct it:", suggest("set", s.Kind, item.Subject, s.Field+"=VALUE"))
	}
	if s.Pinned {
		choices = append(choices, choose("or to keep it as it is:", review.with("--keep")))
	}
	return choices
}
