package app

import (
	"encoding/base64"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/wire/upgradeapi"
)

// remoteUpgradesSince is the first release that can upgrade a cluster through the admin API.
const remoteUpgradesSince release.Level = 4

// signedVersion finds the version in the file name that the signature of a release's binary records.
var signedVersion = regexp.MustCompile(`file:signalbox-(\d[^-\s]*)-`)

// unsupportedRelease describes the oldest release that the cluster last reported, or returns nil if
// the app manages it. A node that is down does not count, because it may have been upgraded since.
func (m *remembered) unsupportedRelease() *api.UnsupportedRelease {
	if m.Status == nil {
		return nil
	}
	versions := []string{m.Status.Version}
	for _, n := range m.Nodes {
		if n.State == "up" {
			versions = append(versions, n.Version)
		}
	}
	versions = slices.DeleteFunc(versions, func(version string) bool { return !release.LevelOf(version).Unsupported() })
	if len(versions) == 0 {
		return nil
	}
	oldest := slices.MinFunc(versions, release.Compare)
	return &api.UnsupportedRelease{
		Version:       oldest,
		Next:          release.Previous.Version(),
		RemoteUpgrade: release.LevelOf(oldest) >= remoteUpgradesSince,
	}
}

// checkRelease limits a cluster of an unsupported release to the requests that its upgrade needs.
func (c *conn) checkRelease(r *http.Request, path string) error {
	c.mu.Lock()
	name, old := c.saved.Name, c.mem.unsupportedRelease()
	c.mu.Unlock()
	if old == nil {
		return nil
	}
	if !neededForUpgrade(path) {
		p := problem.Refuse(http.StatusForbidden, api.CodeUnsupportedRelease,
			"%s runs release %s, which this app does not manage; upgrade this cluster first", name, old.Version)
		p.Diagnosis = base.NewCause(base.CauseUnsupportedRelease, "name", name, "version", old.Version)
		return p
	}
	if binary := uploadedVersion(r); release.LevelOf(binary) > release.Previous {
		p := problem.Refuse(http.StatusForbidden, api.CodeUnsupportedRelease,
			"release %s cannot run beside %s, so it was not uploaded; upgrade to %s first", binary, old.Version, old.Next)
		p.Diagnosis = base.NewCause(base.CauseReleaseSkipped, "binary", binary, "version", old.Version, "next", old.Next)
		return p
	}
	return nil
}

// neededForUpgrade reports whether a route serves the sign-in, the upgrade or the health check after it.
func neededForUpgrade(path string) bool {
	return slices.Contains([]string{"/health", "/identity-providers", "/status"}, path) || strings.HasPrefix(path, "/upgrade/cluster")
}

// uploadedVersion returns the version of the binary that a request uploads, or "" if its signature names
// none. The cluster verifies the signature, and the binary itself refuses to skip a release.
func uploadedVersion(r *http.Request) string {
	signature, _ := base64.StdEncoding.DecodeString(r.Header.Get(upgradeapi.SignatureHeader))
	if found := signedVersion.FindSubmatch(signature); found != nil {
		return string(found[1])
	}
	return ""
}
