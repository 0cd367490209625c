package definitions

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

// project is the code of a Zato project.
type project struct {
	found   deploy.Found
	prefix  string // of the files' names in the package
	skipped []deploy.SkippedFile
	notes   []string

	userConfig map[string]iniFile // by name
	checked    serviceapi.CheckedPackage
}

// splitProject separates the project's folder or Python file from the enmasse files.
func splitProject(paths []string) (code string, files []string, err error) {
	for _, p := range paths {
		info, err := os.Stat(p)
		switch {
		case filepath.Ext(p) != ".py" && (err != nil || !info.IsDir()):
			files = append(files, p)
		case code != "":
			return "", nil, command.Usagef("%s and %s are both code; specify one folder that contains the whole project", code, p)
		default:
			code = p
		}
	}
	return code, files, nil
}

func readProject(dir string, exclude []string) (*project, error) {
	found, skipped, err := deploy.FindForeign(dir, exclude)
	if err != nil {
		return nil, err
	}
	p := &project{found: found, skipped: skipped, userConfig: map[string]iniFile{}}
	maps.DeleteFunc(p.found.Files, func(name string, _ []byte) bool {
		return engine.IsScriptEntry(name) || strings.Contains("/"+name, "/zato_testing/") // the library is built in
	})
	if p.found.Engine() != engine.Python {
		return nil, odb.Errorf(odb.Invalid, "read", dir, "it contains no Python files")
	}
	// These folders are part of the services' names, and do not name the project.
	if abs, err := filepath.Abs(p.found.Path(".")); err == nil && slices.Contains([]string{"src", "source"}, filepath.Base(abs)) {
		p.prefix = filepath.Base(abs) + "/"
		if p.found.Name == filepath.Base(abs) {
			p.found.Name = odb.CleanName(filepath.Base(filepath.Dir(abs)))
		}
	}
	return p, nil
}

// enmasseFiles returns the paths of the project's enmasse files.
func (p *project) enmasseFiles() (paths []string) {
	for _, name := range slices.Sorted(maps.Keys(p.found.Files)) {
		if deploy.IsEnmasse(name) {
			paths = append(paths, p.found.Path(name))
		}
	}
	return paths
}

// omit removes the configuration from the package, because it can contain passwords.
func (p *project) omit(read []string) {
	skip := map[string]bool{}
	for _, file := range read {
		abs, _ := filepath.Abs(file) //nolint:errcheck // the file was just read
		skip[abs] = true
	}
	maps.DeleteFunc(p.found.Files, func(name string, _ []byte) bool {
		abs, _ := filepath.Abs(p.found.Path(name)) //nolint:errcheck // likewise
		return skip[abs] || deploy.IsEnmasse(name) || path.Base(name) == "env.ini"
	})
}

var profileLine = regexp.MustCompile(`(?m)^zato:.*$`)

func (p *project) setProfile(profile string) {
	const name = "signalbox.yaml"
	p.found.Files[name] = fmt.Appendf(profileLine.ReplaceAll(p.found.Files[name], nil), "\nzato: %q\n", profile)
}

// files returns the files of the package.
func (p *project) files() map[string][]byte {
	files := map[string][]byte{}
	for name, text := range p.found.Files {
		if name != "signalbox.yaml" && !strings.HasPrefix(name, "vendor/") {
			name = p.prefix + name
		}
		files[name] = text
	}
	return files
}
