package python

import (
	"encoding/json"
	"fmt"
	"net/http"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// userConfig is the userconfig definitions of one package.
type userConfig struct {
	version string // changes with any of the files; empty if there are none
	files   []odb.Named[*odb.UserConfigSpec]
}

// Configure selects the userconfig definitions and channel settings that subsequent calls read.
func (e *Engine) Configure(snap *odb.Snapshot) {
	byPackage := map[string]userConfig{}
	for _, def := range odb.Each[*odb.UserConfigSpec](snap) {
		c := byPackage[def.S.Package]
		byPackage[def.S.Package] = userConfig{version: fmt.Sprintf("%s%s:%d ", c.version, def.ID, def.Version), files: append(c.files, def)}
	}
	e.userConfigs.Store(&byPackage)
	e.snapshot.Store(snap)
}

func (m *module) userConfig() userConfig {
	if byPackage := m.engine.userConfigs.Load(); byPackage != nil {
		return (*byPackage)[m.name]
	}
	return userConfig{}
}

// userConfigNames returns the names that definitions provide to the package. It is never nil.
func (m *module) userConfigNames() []string {
	names := []string{}
	for _, def := range m.userConfig().files {
		names = append(names, def.S.File)
	}
	return names
}

// readUserConfig returns the decrypted files by name, with their version. A worker asks for them
// when a call arrives with a version that it does not have. They are never written to disk.
func (m *module) readUserConfig() ([]byte, error) {
	c, files, definitions := m.userConfig(), map[string]string{}, map[string]string{}
	for _, def := range c.files {
		text, err := m.engine.cfg.OpenSecret(def.Kind, def.Name, "/content", def.S.Content)
		if err != nil {
			return nil, service.Errorf(http.StatusInternalServerError, service.CodeInternal, "%v", err)
		}
		files[def.S.File], definitions[def.S.File] = text, def.Name
	}
	return json.Marshal(map[string]any{"version": c.version, "files": files, "definitions": definitions})
}
