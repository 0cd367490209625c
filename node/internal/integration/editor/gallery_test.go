package editor

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/wire/integrations"
)

func TestNewIntegrationsHaveTheListedOrder(t *testing.T) {
	for _, starter := range Gallery("new", "UTC", "127.0.0.1:2575").Items {
		if code := generate.Generate(starter.Model).Files["src/integration.ts"]; !strings.Contains(code, `order: "listed"`) {
			t.Errorf("%s: got the code\n%s\nwant the listed order", starter.ID, code)
		}
	}
}

func TestNewGroupIsIncomplete(t *testing.T) {
	items := Gallery("new", "UTC", "127.0.0.1:2575").Items
	m := clone(items[slices.IndexFunc(items, func(s integrations.Starter) bool { return s.ID == "list-to-mail" })].Model)
	for _, c := range []struct {
		by   []string
		want bool
	}{{m.Steps[0].Group.By, true}, {[]string{"owner"}, false}, {nil, false}} {
		m.Steps[0].Group.By = c.by
		problems := unchosenGroups(clone(m))
		if got := errorAt(problems, "steps.0.group.by") != nil; got != c.want {
			t.Errorf("by %#v: got the problems %v; want by to be required: %t", c.by, problems, c.want)
		}
	}
}
