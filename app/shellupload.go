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
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/upgradeapi"
)

const (
	signatureSuffix = ".minisig"
	maxSignature    = 4096
)

// UploadBinaries uploads signed binaries to a cluster.
type UploadBinaries struct {
	Cluster string `json:"cluster" jsonschema:"ID of the cluster"`
	Title   string `json:"title,omitempty" jsonschema:"title of the dialog"`
	File    string `json:"file,omitempty" jsonschema:"ID of a binary from choose-binaries; without it, a dialog asks for the files"`
}

// UploadProgress is how much of a binary has been sent. Both numbers are 0 while no upload is running.
type UploadProgress struct {
	Sent int64 `json:"sent"`
	Size int64 `json:"size"`
}

// pickBinaries asks the user for binaries. Choosing a signature selects its binary.
func (s *shell) pickBinaries(ctx context.Context, title string) ([]string, error) {
	paths, err := s.PickFiles(ctx, PickFiles{Title: printable(title, maxName), Multiple: true})
	var binaries []string
	for _, path := range paths {
		binaries = append(binaries, strings.TrimSuffix(path, signatureSuffix))
	}
	slices.Sort(binaries)
	return slices.Compact(binaries), err
}

// chooseBinaries asks for binaries and returns an ID for each, which is valid until the app exits.
// The page never sees a path, so it can upload only what the user has chosen.
func (s *shell) chooseBinaries(r *http.Request) (any, error) {
	in, err := problem.Decode[PickFiles](r)
	if err != nil {
		return nil, err
	}
	paths, err := s.pickBinaries(r.Context(), in.Title)
	if err != nil {
		return nil, err
	}
	chosen := Picked{Items: []PickedFile{}}
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, unreadable(path, "")
		}
		if _, err := readSignature(path); err != nil {
			return nil, unreadable(path+signatureSuffix, "; only signed binaries are accepted")
		}
		file := PickedFile{ID: newID(), Name: info.Name(), Path: info.Name(), Size: info.Size()}
		s.binaries.Store(file.ID, path)
		chosen.Items = append(chosen.Items, file)
	}
	return chosen, nil
}

func (s *shell) binaryPaths(ctx context.Context, in UploadBinaries) ([]string, error) {
	if in.File == "" {
		return s.pickBinaries(ctx, in.Title)
	}
	stored, _ := s.binaries.Load(in.File)
	path, chosen := stored.(string)
	if !chosen {
		return nil, problem.Refuse(http.StatusNotFound, api.CodeNotFound, "the binary is no longer selected; choose it again")
	}
	return []string{path}, nil
}

// uploadBinaries streams binaries from disk, because they are too large to pass through the page.
// Each one's signature must be in the same directory.
func (s *shell) uploadBinaries(r *http.Request) (any, error) {
	in, err := problem.Decode[UploadBinaries](r)
	if err != nil {
		return nil, err
	}
	binaries, err := s.binaryPaths(r.Context(), in)
	if err != nil {
		return nil, err
	}
	uploaded := api.List[base.UpgradeBinary]{Items: []base.UpgradeBinary{}}
	for _, path := range binaries {
		binary, err := s.uploadBinary(r.Context(), in.Cluster, path)
		if err != nil {
			return nil, err
		}
		uploaded.Items = append(uploaded.Items, binary)
	}
	return uploaded, nil
}

func (s *shell) uploadBinary(ctx context.Context, cluster, path string) (binary base.UpgradeBinary, err error) {
	signature, err := readSignature(path)
	if err != nil {
		return binary, unreadable(path+signatureSuffix, "; only signed binaries are accepted")
	}
	file, err := os.Open(path) // the user chose it
	if err != nil {
		return binary, unreadable(path, "")
	}
	defer file.Close() //nolint:errcheck // only read
	s.uploads.Store(cluster, file)
	defer s.uploads.CompareAndDelete(cluster, file)
	route := "/api/clusters/" + url.PathEscape(cluster) + "/v1/upgrade/cluster/binaries"
	req, err := Request{Method: http.MethodPost, Path: route}.make(ctx)
	if err != nil {
		return binary, err
	}
	req.Body, req.GetBody, req.ContentLength = file, nil, -1
	req.Header.Set("Content-Type", "application/octet-stream")
	req.Header.Set(upgradeapi.SignatureHeader, base64.StdEncoding.EncodeToString(signature))
	out := &intoFile{header: http.Header{}} // without a file, it buffers the response
	if err := s.serveInto(out, req); err != nil {
		return binary, err
	}
	if out.status != http.StatusCreated {
		return binary, out.refusal()
	}
	return binary, json.Unmarshal(out.problem.Bytes(), &binary)
}

// uploadProgress reports the position in the file that is being uploaded to a cluster.
func (s *shell) uploadProgress(r *http.Request) (any, error) {
	in, err := problem.Decode[UploadBinaries](r)
	if err != nil {
		return nil, err
	}
	var progress UploadProgress
	stored, _ := s.uploads.Load(in.Cluster)
	if file, running := stored.(*os.File); running {
		sent, seekErr := file.Seek(0, io.SeekCurrent)
		if info, err := file.Stat(); err == nil && seekErr == nil { // otherwise the upload has just ended
			progress = UploadProgress{sent, info.Size()}
		}
	}
	return progress, nil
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
	return problem.Refuse(http.StatusNotFound, api.CodeNotFound, "%s is missing or cannot be read%s", filepath.Base(path), advice)
}
