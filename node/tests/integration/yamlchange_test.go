package integration_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

const constantModel = `name: NAME
source: {channel: {async: true}}
targets: [{name: t, connection: NAME, http: {method: POST}, fields: [{to: json.origin, value: {constant: before}}]}]`

func TestChangedYAMLRunsWithoutGenerate(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for name, addedCode := range map[string]string{"unedited": "", "edited": "// mine\n"} {
		s.sub(name, func(s *site) {
			var bodies testkit.Buffer
			s.serve(name, "retries: 0", func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(&bodies, r.Body) })
			m := kittest.Must(generate.Parse([]byte(strings.ReplaceAll(constantModel, "NAME", name))))(s.t)
			s.deployModel(m)
			s.post(`{"id": 1}`)
			s.done(1, 0, 0)

			texts, files := generate.Generate(m).Files, map[string][]byte{}
			texts[model.File] = strings.Replace(texts[model.File], "before", "after", 1)
			texts[generate.IntegrationFile] += addedCode
			for path, text := range texts {
				files[path] = []byte(text)
			}
			s.must(s.API.Do(s.t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage(name, files)}})))
			s.post(`{"id": 2}`)
			s.done(1, 0, 0)
			s.equal("requests", bodies.String(), `{"origin":"before"}{"origin":"after"}`)
		})
	}
}
