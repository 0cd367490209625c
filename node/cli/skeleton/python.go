package skeleton

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"signalbox.internal/node/sdk/python"
	"signalbox.internal/odb"
)

// PythonPackage creates a package of Python services in dir, which must be missing or empty,
// and returns the names of its files.
func PythonPackage(dir string) ([]string, error) {
	return create("python", dir, []string{"signalbox.yaml", "pyproject.toml", ".gitignore", "hello.py", "test_hello.py"})
}

// PythonTypes writes the Python SDK for editors, type checkers and pytest, and returns its folder.
// The folder is hidden, so it is not deployed. It also records the path of this binary, which the
// test kit runs under pytest.
func PythonTypes(dir string) (string, error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return "", odb.Errorf(odb.NotFound, "write types into", dir, "the folder does not exist")
	}
	target := filepath.Join(dir, ".signalbox", "signalbox")
	sdk, err := fs.Sub(python.Files(), "signalbox")
	if err == nil {
		err = copyTree(sdk, target)
	}
	if binary, unknown := os.Executable(); err == nil && unknown == nil {
		err = write(filepath.Join(filepath.Dir(target), "binary"), []byte(binary))
	}
	if err != nil {
		return "", fmt.Errorf("write types: %w", err)
	}
	return filepath.Dir(target), nil
}
