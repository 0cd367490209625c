package released_test

import (
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/todoapi"
)

// awaitGeneratedCode waits until integrations run other code than their stored one, or expects that they do not.
func awaitGeneratedCode(t *testing.T, n *nodetest.Node, want bool, names ...string) {
	t.Helper()
	for _, name := range names {
		testkit.Succeeds(t, func() error {
			source, err := n.API.Call(t.Context(), serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: name + ".run"})
			delete(source.Generated, ".signalbox/integration.ts") // never stored; a package with a script needs it
			if got := len(source.Generated) > 0; err == nil && got != want {
				return fmt.Errorf("%s runs other code than its stored one: %t, want %t", name, got, want)
			}
			return err
		})
	}
}

// checkEffectiveCode expects the unedited samples to run from their YAML, and the to-do list to name the others.
func checkEffectiveCode(t *testing.T, n *nodetest.Node, v variant) {
	t.Helper()
	awaitGeneratedCode(t, n, !v.redeployed, "accounts", "adt", "catalog", "ledger", "prices", "sensors", "sites", "stock", "zones")
	awaitGeneratedCode(t, n, false, editedIntegration)
	if item := awaitTodo(t, n, todoapi.KindSetting, editedIntegration+".run"); item.Reason != todoapi.SettingEditedCode {
		t.Errorf("the item of the edited integration is %+v", item)
	}
	if v.redeployed {
		return
	}
	if item := awaitTodo(t, n, todoapi.KindSetting, "stock.run"); item.Reason != todoapi.SettingEmptyRetains {
		t.Errorf("the item of the upsert is %+v", item)
	}
	_, err := n.API.Call(t.Context(), definitionapi.ReviewSetting, definitionapi.ReviewSettingInput{Kind: "service", Name: "stock.run"})
	must(t, err)
}
