package main

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"
)

// mediaPrefix starts the media types of the OCI image specification.
const mediaPrefix = "application/vnd.oci.image."

// object is a JSON object. Its keys are encoded in order.
type object = map[string]any

// image builds one OCI image layout.
type image struct {
	version string
	created time.Time
	level   int // of gzip

	files []entry
	err   error // of encoding
}

// build returns the archive of an image with the given binary and documents.
func (img *image) build(binaryFile string, documents []string) ([]byte, error) {
	binary, err := os.ReadFile(binaryFile)
	if err != nil {
		return nil, err
	}
	arch, err := architecture(binary)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", binaryFile, err)
	}
	root, err := rootFiles(binary, documents)
	if err != nil {
		return nil, err
	}
	plain, err := tarOf(root, img.created)
	if err != nil {
		return nil, err
	}
	img.files = []entry{{name: "blobs/", mode: 0o755}, {name: "blobs/sha256/", mode: 0o755}}
	layer, layerPath := img.addBlob("layer.v1.tar+gzip", img.compress(plain))
	config, configPath := img.addBlob("config.v1+json", img.encode(object{
		"created": img.created, "os": "linux", "architecture": arch, "config": img.runtimeConfig(),
		"rootfs": object{"type": "layers", "diff_ids": []string{digest(plain)}},
	}))
	manifest, _ := img.addBlob("manifest.v1+json", img.encode(object{
		"schemaVersion": 2, "mediaType": mediaPrefix + "manifest.v1+json", "config": config, "layers": []object{layer},
	}))
	tag := strings.ReplaceAll(img.version, "+", "-") // a tag cannot contain a plus sign
	manifest["platform"] = object{"os": "linux", "architecture": arch}
	manifest["annotations"] = object{"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": "docker.io/library/signalbox:" + tag}
	img.addJSON("index.json", object{"schemaVersion": 2, "mediaType": mediaPrefix + "index.v1+json", "manifests": []object{manifest}})
	img.addJSON("oci-layout", object{"imageLayoutVersion": "1.0.0"})
	// Without the containerd image store, docker load reads only this file.
	img.addJSON("manifest.json", []object{{"Config": configPath, "RepoTags": []string{"signalbox:" + tag}, "Layers": []string{layerPath}}})
	if img.err != nil {
		return nil, img.err
	}
	return tarOf(img.files, img.created)
}

// runtimeConfig says how to run the image. Healthcheck is Docker's extension of the specification.
func (img *image) runtimeConfig() object {
	return object{
		"User": fmt.Sprintf("%[1]d:%[1]d", uid), "WorkingDir": dataPath, "Volumes": object{dataPath: object{}},
		"Entrypoint": []string{binaryPath}, "Cmd": []string{"run", "--setup"},
		// A container is upgraded by its image, so it accepts no uploaded binary.
		"Env":          []string{"PATH=/usr/bin", "SIGNALBOX_DIR=" + dataPath, "SIGNALBOX_UPGRADE_KEYS=none"},
		"ExposedPorts": object{"11223/tcp": object{}, "8183/tcp": object{}, "7946/tcp": object{}, "7946/udp": object{}},
		"Healthcheck": object{
			"Test": []string{"CMD", binaryPath, "healthcheck"}, "Interval": 10 * time.Second, "Timeout": 5 * time.Second, "StartPeriod": time.Minute, "Retries": 3,
		},
		"Labels": object{
			"org.opencontainers.image.title": "Signalbox", "org.opencontainers.image.version": img.version, "org.opencontainers.image.licenses": "Apache-2.0",
		},
	}
}

// addBlob stores content under its digest, and returns its descriptor and its path in the archive.
func (img *image) addBlob(mediaType string, content []byte) (descriptor object, path string) {
	id := digest(content)
	path = "blobs/" + strings.Replace(id, ":", "/", 1)
	img.files = append(img.files, entry{name: path, mode: 0o644, content: content})
	return object{"mediaType": mediaPrefix + mediaType, "digest": id, "size": len(content)}, path
}

func (img *image) addJSON(name string, value any) {
	img.files = append(img.files, entry{name: name, mode: 0o644, content: img.encode(value)})
}

func (img *image) encode(value any) []byte {
	text, err := json.Marshal(value)
	img.err = errors.Join(img.err, err)
	return text
}

func (img *image) compress(content []byte) []byte {
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, img.level)
	if err == nil {
		_, err = w.Write(content)
		err = errors.Join(err, w.Close())
	}
	img.err = errors.Join(img.err, err)
	return out.Bytes()
}

func digest(content []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(content)) }
