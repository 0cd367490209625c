package definitions

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/odb"
)

// checkFile is added to the package for its check only, and has the user_config that the services
// will read. See Package.import_file in the Python runtime.
const checkFile = ".import.json"

// iniFile is one file of self.user_config.
type iniFile struct {
	path string // as the user would type it
	text string
}

func isINI(name string) bool {
	return (path.Ext(name) == ".conf" || path.Ext(name) == ".ini") && filepath.Base(name) != "env.ini"
}

// readUserConfig moves the INI files of user-conf folders out of the package, and then reads those of
// --user-config, which replace files of the same name.
func (p *project) readUserConfig(a *app, given []string) error {
	for _, name := range slices.Sorted(maps.Keys(p.found.Files)) {
		if dir := path.Base(path.Dir(name)); isINI(name) && (dir == "user-conf" || dir == "user_conf") {
			if err := p.addINI(a, "", p.found.Path(name)); err != nil {
				return err
			}
		}
	}
	for _, value := range given {
		if err := p.addGiven(a, value); err != nil {
			return err
		}
	}
	return nil
}

// addGiven adds FILE, NAME=FILE or the INI files of a folder.
func (p *project) addGiven(a *app, value string) error {
	if _, err := os.Stat(value); err != nil && strings.Contains(value, "=") {
		name, file, _ := strings.Cut(value, "=")
		if name == "" || file == "" {
			return command.Usagef("invalid --user-config %q: must be FILE, FOLDER or NAME=FILE", value)
		}
		return p.addINI(a, name, file)
	}
	entries, err := os.ReadDir(value)
	if err != nil {
		return p.addINI(a, "", value)
	}
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !isINI(e.Name()) })
	if len(entries) == 0 {
		return odb.Errorf(odb.Invalid, "read", value, "the folder has no .conf or .ini files")
	}
	for _, e := range entries {
		if err := p.addINI(a, "", filepath.Join(value, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// addINI reads a file. Its name defaults to the file's name up to the first dot.
func (p *project) addINI(a *app, name, file string) error {
	text, err := a.NewInput().Read(file)
	if err != nil {
		return err
	}
	if name == "" {
		name, _, _ = strings.Cut(filepath.Base(file), ".")
	}
	spec := odb.UserConfigSpec{File: name, Content: odb.ClearSecret(text)}
	if faults := spec.Validate(); len(faults) > 0 {
		return faults.Err("read user config", file)
	}
	if earlier, ok := p.userConfig[name]; ok && !sameFile(earlier.path, file) {
		p.notes = append(p.notes, fmt.Sprintf("user_config.%s is read from %s instead of %s.", name, file, earlier.path))
	}
	if text == "" {
		text = "\n" // a secret cannot be empty
	}
	p.userConfig[name] = iniFile{path: file, text: text}
	p.omit([]string{file})
	return nil
}

// checkFileContent returns the content of [checkFile]. Messages locate a file as checkFile/NAME.
func (p *project) checkFileContent() []byte {
	files := []map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(p.userConfig)) {
		files = append(files, map[string]string{"name": name, "file": checkFile + "/" + name, "text": p.userConfig[name].text})
	}
	content, _ := json.Marshal(map[string]any{"user_config": files}) //nolint:errcheck // strings always encode
	return content
}

// addUserConfig adds a definition for each file. An existing definition of the file retains its name.
func (p *project) addUserConfig(result *importer.Result, current []odb.Definition) {
	existing := map[string]string{}
	for _, d := range current {
		var spec struct{ Package, File string }
		if d.Kind == odb.KindUserConfig && json.Unmarshal(d.Spec, &spec) == nil && spec.Package == p.checked.Package {
			existing[spec.File] = d.Name
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.userConfig)) {
		file, as := p.userConfig[name], existing[name]
		if as == "" {
			as = importer.CleanName(p.checked.Package + "." + name)
		}
		spec, _ := json.Marshal(map[string]string{"package": p.checked.Package, "file": name, "content": file.text}) //nolint:errcheck // likewise
		result.Documents = append(result.Documents, odb.Document{Kind: odb.KindUserConfig, Name: as, Spec: spec, From: file.path})
		result.Report.Add(importer.Object{Type: "user_config", Name: name, Place: file.path, Outcome: importer.Taken, Kind: odb.KindUserConfig, As: as})
	}
}
