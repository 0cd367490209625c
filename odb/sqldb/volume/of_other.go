//go:build !linux && !windows && !darwin

package volume

// of knows nothing there.
func of(string) (Volume, error) { return Volume{}, nil }
