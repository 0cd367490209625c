package app_test

import (
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
)

func TestOlderBinaries(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	binaries := map[string]string{}
	for _, release := range []string{withoutProjects, withoutMerge} {
		binaries[release] = testkit.BinaryOf(t, release)
		t.Run(release, func(t *testing.T) {
			p := nodetest.Up(t, binaries[release], t.TempDir(), "--python")
			prod := start(t, "", nil).addSite(p.Link, p.Traffic, p.API).imitate("")
			checkOlderTarget(t, startSite(t), prod, release)

			const code = "from signalbox import Context, service\n\n@service('py.one')\ndef one(ctx: Context, data: dict) -> int:\n    return 1\n"
			prod.promote(api.MergeRequest{
				Packages:  []api.Package{api.NewPackage("py", map[string][]byte{"one.py": []byte(code)})},
				Documents: []api.Document{{Text: "{kind: service, name: py.one, spec: {timeout: 9s}}"}},
			})
			prod.contains(prod.spec("service/py.one"), `"python"`, `"9s"`)
		})
	}
	t.Run(partlyUpgraded, func(t *testing.T) {
		var builder nodetest.Builder
		t.Cleanup(builder.Remove)
		f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: binaries[withoutMerge], Older: true, Nodes: 2, ODB: "replicated"})
		b := f.Boxes[0]
		b.Env = []string{"SIGNALBOX_CONTROL=" + strings.TrimPrefix(b.Control, "https://")}
		if err := b.Stop(); err != nil {
			t.Fatal(err)
		}
		f.Upgrade(builder.Binary(t))
		b.Start()
		nodetest.Eventually(t, func() error {
			_, err := b.API.Apply(t.Context(), api.ApplyRequest{Documents: []api.Document{{Text: "{kind: cache, name: ready, spec: {}}"}}})
			return err
		})
		checkOlderTarget(t, startSite(t), start(t, "", nil).addSite(b.Link, b.Traffic, b.API).imitate(""), partlyUpgraded)
	})
}
