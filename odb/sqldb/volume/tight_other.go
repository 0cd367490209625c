//go:build !linux

package volume

// Tight reports whether the file system of an existing path is nearly full or read-only.
func Tight(path string) bool {
	v, err := of(path)
	return err == nil && (v.ReadOnly || v.Full())
}
