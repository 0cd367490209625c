package deploy

import (
	"os"
	"path/filepath"
	"strings"

	"signalbox.internal/node/internal/runtime/engine"
)

// isPythonSource reports whether the file at a path can hold Python services.
func isPythonSource(path string) bool {
	base := filepath.Base(path)
	return engine.IsPythonSource(base) && !strings.HasPrefix(base, ".")
}

// isZatoServiceFile is [engine.IsZatoServiceFile] for the file at a path.
func isZatoServiceFile(path string) bool {
	base := filepath.Base(path)
	if info, err := os.Stat(path); !engine.IsPythonTest(base) || err != nil || !info.Mode().IsRegular() || info.Size() > maxPackage {
		return false
	}
	text, err := os.ReadFile(path)
	return err == nil && engine.IsZatoServiceFile(base, text)
}

// testedPython returns the path of the file that a Python test belongs to.
func testedPython(path string) (string, bool) {
	base := filepath.Base(path)
	if !engine.IsPythonTest(base) || !isFile(path) || isZatoServiceFile(path) {
		return "", false
	}
	stem, prefixed := strings.CutPrefix(strings.TrimSuffix(base, ".py"), "test_")
	if !prefixed {
		stem = strings.TrimSuffix(stem, "_test")
	}
	return filepath.Join(filepath.Dir(path), stem+".py"), true
}

// testNames returns the names that the test of a single-file package can have.
func testNames(file string) (names []string) {
	if stem, ok := strings.CutSuffix(file, ".py"); ok {
		return []string{"test_" + file, stem + "_test.py"}
	}
	if stem, ok := cutExt(file); ok {
		for _, ext := range codeExts() {
			names = append(names, stem+".test"+ext)
		}
	}
	return names
}

// isVirtualEnv reports whether a directory is a Python virtual environment.
func isVirtualEnv(dir string) bool { return isFile(filepath.Join(dir, "pyvenv.cfg")) }
