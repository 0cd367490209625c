package sourcetest_test

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/sourcetest"
)

func TestMain(m *testing.M) { sourcetest.Main(m) }

func TestFolder(t *testing.T) {
	d := folderDriver(t.TempDir())
	d.Full = testkit.In(testkit.Chaos)
	if os.Getenv(earlyVariable) != "" {
		d = acknowledgingEarly(d)
	}
	sourcetest.Run(t, d)
}

func folderDriver(root string) sourcetest.Driver {
	return sourcetest.Driver{
		Settings: map[string]string{"file_roots": root}, Order: sourcetest.FIFO, Single: true,
		ClaimsUntilRemoved: true, // every node polls with max_in_flight above 1
		NothingToForget:    "the files themselves are the backlog",
		NewQueue: func(t *testing.T, env sourcetest.Env) sourcetest.Queue {
			t.Helper()
			dir := filepath.Join(root, env.Name)
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}
			return sourcetest.Queue{
				Connection: sourcetest.Spec{"type": "folder", "folder": sourcetest.Spec{"root": dir}},
				Channel:    sourcetest.Spec{"transport": "file", "file": sourcetest.Spec{"settle": "0s", "every": "100ms", "after": "delete"}},
				Publish:    func(_ context.Context, messages []sourcetest.Message) error { return writeFiles(dir, messages) },
				Remaining:  func(context.Context) (int, error) { return len(pendingFiles(dir)), nil },
			}
		},
	}
}

func writeFiles(dir string, messages []sourcetest.Message) error {
	for _, m := range messages {
		path := filepath.Join(dir, m.ID+".json")
		if err := os.WriteFile(path+".tmp", m.Body, 0o600); err != nil {
			return err
		}
		if err := os.Rename(path+".tmp", path); err != nil {
			return err
		}
	}
	return nil
}

// pendingFiles lists the messages below dir that have not failed.
func pendingFiles(dir string) (paths []string) {
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // a node has moved it
		case entry.Name() == "failed":
			return fs.SkipDir
		case strings.HasSuffix(path, ".json") && !entry.IsDir():
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

const earlyVariable = "SIGNALBOX_TEST_ACKNOWLEDGE_EARLY"

// acknowledgingEarly deletes the claimed files whenever the service is called.
func acknowledgingEarly(d sourcetest.Driver) sourcetest.Driver {
	d.Body = func(input []byte) ([]byte, error) {
		for _, path := range pendingFiles(d.Settings["file_roots"]) {
			if strings.Contains(filepath.ToSlash(path), "/work/") && strings.Contains(string(input), `"n":0`) {
				_ = os.Remove(path)
			}
		}
		return input, nil
	}
	return d
}

func TestSuiteDetectsEarlyAcknowledgement(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestFolder$/^one$/^kill$")
	cmd.Env = append(os.Environ(), earlyVariable+"=1")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "are lost: the source has acknowledged them") {
		t.Errorf("the suite ended with %v, want a lost message:\n%s", err, out)
	}
}
