package python_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/python"
)

const homeService = `import getpass, pathlib, tempfile
from signalbox import Context, service

@service("home")
def home(ctx: Context) -> bool:
    return pathlib.Path.home() == pathlib.Path(tempfile.gettempdir()) and getpass.getuser() != ""
`

func TestHomeAndUser(t *testing.T) {
	t.Parallel()
	if got := newRig(t, python.Config{}).deploy(source("main.py", homeService)).must("home", "null"); got != "true" {
		t.Errorf("the worker has its own home directory and a user: %s, want true", got)
	}
}

func TestForbiddenFileName(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{})
	for _, name := range []string{"aux.py", "Main.py", "main.py."} {
		if _, err := r.Load(t.Context(), source("main.py", homeService, name, "")); err == nil || !strings.Contains(err.Error(), "forbidden on Windows") {
			t.Errorf("%s: got %v, want a forbidden name", name, err)
		}
	}
}
