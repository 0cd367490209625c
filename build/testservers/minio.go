package testservers

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// MinIO starts a MinIO server without TLS and without buckets. User and Password are its access keys.
func MinIO(t testing.TB) *Server {
	t.Helper()
	integration(t)
	program := minioProgram(t)
	dir := folder(t, credential{})
	s := &Server{
		Host: "127.0.0.1", Port: testkit.Port(t), User: "signalbox", Password: "s3cret/s3+key",
		t: t, program: Program(t, "env", "coreutils"), soft: syscall.SIGTERM, hard: syscall.SIGKILL,
	}
	s.args = []string{
		"HOME=" + dir, "MINIO_ROOT_USER=" + s.User, "MINIO_ROOT_PASSWORD=" + s.Password, "MINIO_BROWSER=off", "MINIO_UPDATE=off",
		"MINIO_CI_CD=on", // it otherwise reserves memory in advance
		program, "server", "--quiet", "--address", s.Address(), filepath.Join(dir, "data"),
	}
	client := &http.Client{Timeout: startTime, Transport: &http.Transport{DisableKeepAlives: true}}
	s.ready = func() error {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+s.Address()+"/minio/health/cluster", nil)
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		if err := response.Body.Close(); err != nil || response.StatusCode != http.StatusOK {
			return fmt.Errorf("the health check returns %s", response.Status)
		}
		return nil
	}
	t.Cleanup(s.Kill)
	s.Start()
	return s
}

// minioProgram finds the server in the folder .tools of the module.
func minioProgram(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if found, _ := filepath.Glob(filepath.Join(dir, ".tools", "minio-server-*", "bin", "minio")); len(found) > 0 {
			return slices.Max(found)
		}
	}
	testkit.Missing(t, "there is no MinIO in .tools; make test-integration installs it where micromamba is available")
	return ""
}
