// Package windows tests the Windows binary in Wine, through its command line and its ports.
package windows
