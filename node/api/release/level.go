// Package release orders the versions of Signalbox, and assigns each release its level.
//
// A node runs beside members of the previous level only, and the desktop app manages clusters of
// this level and the previous one.
package release

import (
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/mod/semver"
)

// Level numbers the releases from 1. Zero means that the release is not known.
type Level int

// Header has the sender's level, in every response of the admin API and every request of its Go client.
const Header = "X-Signalbox-Level"

// versions has the version of each level, starting with level 1. A new release adds its own.
var versions = [...]string{
	"0.0.0+523.gecc4c95",
	"0.0.0+1193.ged36227",
	"0.0.0+1864.ge3e864d",
	"1.0.0+2460.g3e6959c",
	"1.0.0+3068.ge047736",
	"1.0.0+3862.g8f45da4",
	"1.1.0",
}

const (
	// Current is the level of this binary.
	Current = Level(len(versions))
	// Previous is the lowest level that can run beside this binary.
	Previous = Current - 1
)

// LevelOf returns the level of the latest known release that is not newer than version. It returns 0 for
// text that is no version, such as the "dev" of a build without one.
func LevelOf(version string) Level {
	if !semver.IsValid("v" + strings.TrimPrefix(version, "v")) {
		return 0
	}
	level := Current
	for level > 1 && Compare(version, level.Version()) < 0 {
		level--
	}
	return level
}

// Version returns the release's version as signalbox version prints it, or "" for an unknown level.
func (l Level) Version() string {
	if l < 1 || l > Current {
		return ""
	}
	return versions[l-1]
}

// Unsupported reports whether the release is known to be older than [Previous].
func (l Level) Unsupported() bool { return l > 0 && l < Previous }

// IsCurrent reports whether the sender of a request or response has this level or a later one.
func IsCurrent(h http.Header) bool {
	level, err := strconv.Atoi(h.Get(Header))
	return err == nil && Level(level) >= Current
}
