package main

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	// uid is the node's user and group. Distroless images use the same number.
	uid        = 65532
	binaryPath = "/usr/bin/signalbox"
	dataPath   = "/data"
)

// entry is a file of a tar archive, or a directory if its name ends with a slash.
type entry struct {
	name    string
	mode    int64
	content []byte
	owner   int
}

// rootFiles returns the image's file system, parents first. Time zones are part of the binary.
func rootFiles(binary []byte, documents []string) ([]entry, error) {
	files := []entry{
		{name: dataPath[1:] + "/", mode: 0o700, owner: uid},
		{name: "tmp/", mode: 0o1777},
		{name: binaryPath[1:], mode: 0o755, content: binary},
		{name: "etc/passwd", mode: 0o644, content: fmt.Appendf(nil, "signalbox:x:%[1]d:%[1]d::%s:/sbin/nologin\n", uid, dataPath)},
		{name: "etc/group", mode: 0o644, content: fmt.Appendf(nil, "signalbox:x:%d:\n", uid)},
		{name: "etc/ssl/certs/ca-certificates.crt", mode: 0o644, content: rootCertificates()},
	}
	for dir := range strings.FieldsSeq("etc etc/ssl etc/ssl/certs usr usr/bin usr/share usr/share/doc usr/share/doc/signalbox") {
		files = append(files, entry{name: dir + "/", mode: 0o755})
	}
	for _, path := range documents {
		content, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		files = append(files, entry{name: "usr/share/doc/signalbox/" + filepath.Base(path), mode: 0o644, content: content})
	}
	slices.SortFunc(files, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	return files, nil
}

// rootCertificates returns Mozilla's root certificates as PEM. It omits those that are trusted only
// with constraints, which the format cannot express.
func rootCertificates() (text []byte) {
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}

// architecture returns the OCI architecture of a static executable.
func architecture(binary []byte) (string, error) {
	f, err := elf.NewFile(bytes.NewReader(binary))
	if err != nil {
		return "", fmt.Errorf("not a Linux executable: %w", err)
	}
	if slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP }) {
		return "", fmt.Errorf("the %s executable is linked dynamically, but the image has no libraries; build it with CGO_ENABLED=0", f.Machine)
	}
	arch, ok := map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64"}[f.Machine]
	if !ok {
		return "", fmt.Errorf("the architecture %s is not supported; expected amd64 or arm64", f.Machine)
	}
	return arch, nil
}

// tarOf returns a tar archive of the entries.
func tarOf(entries []entry, modified time.Time) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, e := range entries {
		h := &tar.Header{Typeflag: tar.TypeReg, Name: e.name, Mode: e.mode, Size: int64(len(e.content)), Uid: e.owner, Gid: e.owner, ModTime: modified}
		if strings.HasSuffix(e.name, "/") {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			return nil, fmt.Errorf("archive %s: %w", e.name, err)
		}
		if _, err := w.Write(e.content); err != nil {
			return nil, fmt.Errorf("archive %s: %w", e.name, err)
		}
	}
	err := w.Close()
	return out.Bytes(), err
}
