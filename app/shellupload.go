package app

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/app/problem"
	"signalbox.internal/node/admin/client"
)

const (
	signatureSuffix = ".minisig"
	maxSignature    = 4096
)

// UploadBinaries asks the user for signed binaries and uploads them to a cluster.
type UploadBinaries struct {
	Cluster string `json:"cluster" jsonschema:"ID of the cluster"`
	Title   string `json:"title,omitempty" jsonschema:"title of the dialog"`
}

// uploadBinaries streams the chosen binaries from disk, because they are too large to pass through
// the page. Each one's signature must be in the same directory.
func (s *shell) uploadBinaries(r *http.Request) (any, error) {
	in, err := problem.Decode[UploadBinaries](r)
	if err != nil {
		return nil, err
	}
	paths, err := s.PickFiles(r.Context(), PickFiles{Title: printable(in.Title, maxName), Multiple: true})
	if err != nil {
		return nil, err
	}
	var binaries []string
	for _, path := range paths {
		binaries = append(binaries, strings.TrimSuffix(path, signatureSuffix))
	}
	slices.Sort(binaries)
	uploaded := client.List[client.UpgradeBinary]{Items: []client.UpgradeBinary{}}
	for _, path := range slices.Compact(binaries) {
		binary, err := s.uploadBinary(r.Context(), in.Cluster, path)
		if err != nil {
			return nil, err
		}
		uploaded.Items = append(uploaded.Items, binary)
	}
	return uploaded, nil
}

func (s *shell) uploadBinary(ctx context.Context, cluster, path string) (binary client.UpgradeBinary, err error) {
	signature, err := readSignature(path)
	if err != nil {
		return binary, unreadable(path+signatureSuffix, "; only signed binaries are accepted")
	}
	file, err := os.Open(path) // the user chose it
	if err != nil {
		return binary, unreadable(path, "")
	}
	defer file.Close() //nolint:errcheck // only read
	route := "/api/clusters/" + url.PathEscape(cluster) + "/v1/upgrade/cluster/binaries"
	req, err := Request{Method: http.MethodPost, Path: route}.make(ctx)
	if err != nil {
		return binary, err
	}
	req.Body, req.GetBody, req.ContentLength = file, nil, -1
	req.Header.Set("Content-Type", "application/octet-stream")
	req.Header.Set(client.SignatureHeader, base64.StdEncoding.EncodeToString(signature))
	out := &intoFile{header: http.Header{}} // without a file, it buffers the response
	if err := s.serveInto(out, req); err != nil {
		return binary, err
	}
	if out.status != http.StatusCreated {
		return binary, out.refusal()
	}
	return binary, json.Unmarshal(out.problem.Bytes(), &binary)
}

func readSignature(binary string) ([]byte, error) {
	file, err := os.Open(binary + signatureSuffix) // the user chose it
	if err != nil {
		return nil, err
	}
	signature, err := io.ReadAll(io.LimitReader(file, maxSignature))
	return signature, errors.Join(err, file.Close())
}

func unreadable(path, advice string) error {
	return problem.Refuse(http.StatusNotFound, client.CodeNotFound, "%s is missing or cannot be read%s", filepath.Base(path), advice)
}
