package services_test

import (
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/joinapi"
)

// An exported project contains everything that an import created, except the content of user_config.
func TestExportedProjectRunsOnAnotherCluster(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	test, production := start(t, testkit.Python(t)), start(t, testkit.Python(t))
	test.run("import zato "+folder(t, "intake.py", source(t, "channels/intake.py"), "a.py", configService, "user-conf/shop.conf", configFile,
		"enmasse.yaml", seenChannel+`zato_generic_connection:
- {name: drop, type_: channel-file-transfer, source_type: local, pickup_from_list: in, service_list: [intake.event],
   should_read_on_pickup: true, should_parse_on_pickup: true, parse_with: "py:csv.reader"}
`), 0)
	test.run("set channel drop file.settle=0s", 0)
	project := t.TempDir()
	test.run("export --project "+project, 0)

	writeFile(t, "a,1\n", production.Dir, "files", "in", "a.csv")
	production.run("apply --project "+project, 1, "userconfig/project.shop", "no secret for the field content")
	production.run("set userconfig project.shop package=project file=shop content=@"+filepath.Join(folder(t, "ini", "[order]\npassword = abc"), "ini"), 0)
	production.run("apply --project "+project, 0)
	production.showsConfig(`{"password":3}`)
	production.await("/seen", "drop in/a.csv [['a', '1']] True")
	production.want("GET", "/zato/ping", "", 200, "pong")
}

func TestUserConfigOnAReplicatedODB(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	python := testkit.Python(t)
	first := &site{Node: nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": python, "odb": "replicated", "network": "bench"}})}
	second := &site{Node: nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"python": python})}
	first.run("import zato "+folder(t, "a.py", configService, "user-conf/shop.conf", "[order]\npassword = abc",
		"enmasse.yaml", "channel_rest: [{name: show, url_path: /show, service: config.show}]"), 0)
	shows := func(s *site, want string) {
		testkit.Eventually(t, s.Name+" reads "+want, func() bool {
			a, err := s.API.Invoke(t.Context(), "config.show", nil, "")
			return err == nil && string(a.Body) == want
		})
	}
	shows(second, `{"password":3}`)
	second.run("set userconfig project.shop content=@"+filepath.Join(folder(t, "ini", "[order]\npassword = abcde"), "ini"), 0)
	shows(first, `{"password":5}`)
	shows(second, `{"password":5}`)
}

func TestDeployFolderAcceptsServicesNamedLikeTests(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	writeFile(t, "from zato.server.service import Service\nclass Lab(Service):\n    name = 'lab'\n    def handle(self):\n        pass\n", s.Dir, "deploy", "blood_test.py")
	testkit.Eventually(t, "the service is deployed", func() bool {
		_, err := s.API.Invoke(t.Context(), "lab", nil, "")
		return err == nil
	})
}
