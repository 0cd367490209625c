package main

import (
	"archive/tar"
	"bytes"
	"crypto/x509"
	"debug/elf"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// executable writes the headers of an executable with one segment, and returns its path.
func executable(t *testing.T, machine elf.Machine, segment elf.ProgType) string {
	t.Helper()
	h := elf.Header64{Type: uint16(elf.ET_EXEC), Machine: uint16(machine), Version: 1, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: 1}
	copy(h.Ident[:], elf.ELFMAG+"\x02\x01\x01")
	var out bytes.Buffer
	must(t, errors.Join(binary.Write(&out, binary.LittleEndian, h), binary.Write(&out, binary.LittleEndian, elf.Prog64{Type: uint32(segment)})))
	path := filepath.Join(t.TempDir(), "signalbox")
	must(t, os.WriteFile(path, out.Bytes(), 0o600))
	return path
}

func writeImage(t *testing.T, args ...string) (path string, err error) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "image.tar")
	return path, run(append([]string{"-version", "1.0.0+7.gabc", "-time", "1790000000", "-o", path}, args...))
}

// archived decodes a JSON file of an archive.
func archived(t *testing.T, archive, name string, value any) {
	t.Helper()
	f, err := os.Open(archive)
	must(t, err)
	defer f.Close()
	for r := tar.NewReader(f); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			t.Fatalf("the archive has no file %s", name)
		}
		if must(t, err); h.Name == name {
			must(t, json.NewDecoder(r).Decode(value))
			return
		}
	}
}

// imageConfig is the part of an image's configuration that the tests use.
type imageConfig struct {
	Architecture string
	Config       struct {
		User                 string
		Env, Entrypoint, Cmd []string
		Volumes              map[string]any
		Healthcheck          struct{ Test []string }
	}
}

// readConfig finds the image's name and configuration as docker load does.
func readConfig(t *testing.T, archive string) (name string, config imageConfig) {
	t.Helper()
	var images []struct {
		Config   string
		RepoTags []string
	}
	archived(t, archive, "manifest.json", &images)
	archived(t, archive, images[0].Config, &config)
	return images[0].RepoTags[0], config
}

func TestArchive(t *testing.T) {
	t.Parallel()
	for want, machine := range map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64} {
		var contents [2][]byte
		for i := range contents {
			path, err := writeImage(t, executable(t, machine, elf.PT_LOAD), "../../LICENSE")
			must(t, err)
			if name, config := readConfig(t, path); name != "signalbox:1.0.0-7.gabc" || config.Architecture != want {
				t.Errorf("got %s for %s, want signalbox:1.0.0-7.gabc for %s", name, config.Architecture, want)
			}
			contents[i], err = os.ReadFile(path)
			must(t, err)
		}
		if !bytes.Equal(contents[0], contents[1]) {
			t.Errorf("%s: the same input gives different archives", want)
		}
	}
	if !x509.NewCertPool().AppendCertsFromPEM(rootCertificates()) {
		t.Error("the image has no root certificates")
	}
}

func TestRejectedInput(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"a binary are required":  nil,
		"not a Linux executable": {"../../LICENSE"},
		"CGO_ENABLED=0":          {executable(t, elf.EM_X86_64, elf.PT_INTERP)},
		"is not supported":       {executable(t, elf.EM_RISCV, elf.PT_LOAD)},
		"missing.txt":            {executable(t, elf.EM_X86_64, elf.PT_LOAD), "missing.txt"},
	} {
		path, err := writeImage(t, args...)
		if _, statErr := os.Stat(path); err == nil || !strings.Contains(err.Error(), want) || statErr == nil {
			t.Errorf("got %v, want no archive and an error with %q", err, want)
		}
	}
}
