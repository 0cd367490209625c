package command

import "runtime"

// DefaultPython returns the usual name of the Python interpreter on this system.
func DefaultPython() string {
	if runtime.GOOS == "windows" {
		return "python"
	}
	return "python3"
}
