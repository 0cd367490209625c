package recovery

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb/hostfs"
)

// Parts of a backup that are no files.
const (
	partSettings  = "settings"
	partODB       = "odb"
	partKV        = "kv"                     // optional
	partDatabases = autobackup.PartDatabases // optional
)

// maxSmallPart bounds every part but the ODB, the key/value data and the databases: they are kept in memory.
const maxSmallPart = 1 << 20

// keyPart is a file of a node's folder that belongs to the cluster. All that a
// cluster has besides its ODB is in this list.
type keyPart struct {
	name, file string
	required   bool
}

func keyParts() []keyPart {
	return []keyPart{
		{"ca.crt", datadir.CACert, true},
		{"ca.key", datadir.CAKey, true},
		{"secrets.keys", datadir.SecretKeys, true},
		{"gossip.keys", datadir.GossipKeys, false}, // a folder from before gossip has none
		{"admin.token", datadir.AdminToken, false}, // it may be taken away
	}
}

// keyFiles are the contents of the key parts that are there, by name.
type keyFiles map[string][]byte

// readKeyFiles reads the key parts of a node's folder. A key that others may read
// is refused.
func readKeyFiles(dir string) (keyFiles, error) {
	files := keyFiles{}
	for _, p := range keyParts() {
		path := filepath.Join(dir, p.file)
		err := cluster.CheckPrivate(path)
		if errors.Is(err, fs.ErrNotExist) && !p.required {
			continue
		}
		if err != nil {
			return nil, err
		}
		content, err := hostfs.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if len(content) == 0 || len(content) > maxSmallPart {
			return nil, fmt.Errorf("%s is %d bytes and cannot be a key", path, len(content))
		}
		files[p.name] = content
	}
	return files, nil
}

// names lists the key parts that are there, in their order.
func (f keyFiles) names() []string {
	var out []string
	for _, p := range keyParts() {
		if _, there := f[p.name]; there {
			out = append(out, p.name)
		}
	}
	return out
}

// follows reports whether f fits an ODB that was dumped between the reading of
// before and that of f: nothing may have changed but keys added to the ring.
func (f keyFiles) follows(before keyFiles) bool {
	for _, p := range keyParts() {
		if p.name == "secrets.keys" && bytes.HasPrefix(f[p.name], before[p.name]) {
			continue
		}
		if !bytes.Equal(f[p.name], before[p.name]) {
			return false
		}
	}
	return true
}

// carriedSettings is the part "settings": what of node.toml belongs to the cluster.
type carriedSettings struct {
	Cluster    string            `json:"cluster"`
	Settings   map[string]string `json:"settings"`    // by key, as node.toml has them
	TrafficTLS bool              `json:"traffic_tls"` // the node had a certificate of its own there, which is the box's
	// FloatingAddress is reported but not restored: a test copy must not take over the address.
	FloatingAddress string `json:"floating_address,omitempty"`
	// Paused also makes releases without a pause reject the backup, as they do any unknown field.
	Paused bool `json:"paused,omitempty"`
}

func carried(cfg config.Config, paused bool) carriedSettings {
	return carriedSettings{
		Cluster: cfg.Cluster, Settings: cfg.Shared(), TrafficTLS: cfg.TrafficTLSCert != "" || cfg.TrafficTLSFolder != "",
		FloatingAddress: cfg.FloatingAddress, Paused: paused,
	}
}

// readCarried reads the part; a setting that this program does not carry is refused.
func readCarried(text []byte) (carriedSettings, error) {
	var c carriedSettings
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&c); err != nil {
		return c, fmt.Errorf("part %s: %w", partSettings, err)
	}
	for key := range c.Settings {
		if !config.IsShared(key) {
			return c, fmt.Errorf("part %s: this release does not support the cluster setting %.50q; use the release that created the backup", partSettings, key)
		}
	}
	return c, nil
}

// checkParts refuses a backup that lacks something or has more than this program
// can restore: half a restore is none.
func checkParts(names []string) error {
	known := []string{partSettings, partODB, partKV, partDatabases}
	for _, p := range keyParts() {
		known = append(known, p.name)
		if p.required && !slices.Contains(names, p.name) {
			return fmt.Errorf("the backup has no part %s", p.name)
		}
	}
	for _, name := range known[:2] {
		if !slices.Contains(names, name) {
			return fmt.Errorf("the backup has no part %s", name)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("this release cannot restore the backup's part %s; use the release that created the backup, or a newer one", name)
		}
	}
	return nil
}

// readSmall reads a part that is kept in memory.
func readSmall(r io.Reader) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(r, maxSmallPart+1))
	if err == nil && len(content) > maxSmallPart {
		err = fmt.Errorf("it is larger than %d bytes", maxSmallPart)
	}
	return content, err
}
