package tests_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
)

const conftest = `import pytest
from signalbox import Context
from signalbox.testing import FakeContext

@pytest.fixture
def ctx() -> Context:
    return FakeContext(settings={"greeting": "Hi"})
`

const pytestTests = `from concurrent.futures import ThreadPoolExecutor
import pytest
from hello import Person, hello
from signalbox import Blob, ServiceError
from signalbox.library import xml
from signalbox.testing import call

@pytest.mark.parametrize("name", ["Ala", "Łucja\n"])
def test_greets(ctx, name):
    assert call(hello, Person(name), ctx).text == f"Hi, {name}!"

def test_library():
    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(lambda text: Blob.of(text).text(), "abcdefgh")) == list("abcdefgh")
    with pytest.raises(ServiceError):
        xml.parse("<a>")
    assert xml.parse("<a>1</a>") == {"a": "1"}

def test_debugger(ctx):
    breakpoint()
    call(hello, Person("Ala"), ctx)
`

func TestPytest(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	interpreter, binary, dir := testkit.PythonWith(t, "pytest"), kittest.Binary(t), filepath.Join(t.TempDir(), "shop")
	if out, err := exec.CommandContext(t.Context(), binary, "new", "--python", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	pytest := func(want string, env ...string) {
		t.Helper()
		// Like the pytest command, -I omits the current directory from the import path.
		cmd := exec.CommandContext(t.Context(), interpreter, "-I", "-X", "utf8", "-m", "pytest", "-W", "error")
		cmd.Dir, cmd.Env, cmd.Stdin = dir, append(env, "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1", "TMPDIR="+t.TempDir()), strings.NewReader("p call(hello, Person('pdb'), ctx).text\nc\n")
		out, err := cmd.CombinedOutput()
		for text := range strings.SplitSeq(want, "|") {
			if !strings.Contains(string(out), text) || (err == nil) == strings.Contains(want, "failed") {
				t.Fatalf("got %v, want %q in:\n%s", err, text, out)
			}
		}
	}
	pytest("2 passed")
	pytest("2 failed|the test kit cannot run no-such-binary|SIGNALBOX_BINARY", "SIGNALBOX_BINARY=no-such-binary")
	for name, text := range map[string]string{"conftest.py": conftest, "test_more.py": pytestTests} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	pytest("6 passed|'Hi, pdb!'")
}

const poolPy = `from concurrent.futures import ThreadPoolExecutor
from signalbox import service
@service("pool")
def pool(ctx, path):
    with ThreadPoolExecutor(3) as threads:
        return list(threads.map(lambda _: ctx.conn.http("web").get(path).status, range(3)))`

func TestPythonThreadPoolLatency(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	n := startWithPython(t, "pool", poolPy)
	n.Apply(fmt.Sprintf("kind: outgoing\nname: web\nspec: {type: http, url: %q, allow: [127.0.0.0/8]}",
		kittest.Serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/slow" {
				<-time.After(time.Second) // the partner's response time
			}
		}))))
	kittest.WantInvoke(t, n.API, "pool", `"/"`, "[200,200,200]") // starts the worker
	began := time.Now()
	kittest.WantInvoke(t, n.API, "pool", `"/slow"`, "[200,200,200]")
	testkit.Within(t, "three calls of one second from a thread pool", time.Since(began), 1300*time.Millisecond)
}
