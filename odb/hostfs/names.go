package hostfs

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// ErrForbiddenName is wrapped by the errors of [CheckName] and [CheckNames].
var ErrForbiddenName = errors.New("forbidden on Windows")

// deviceName matches the names that open a device. Before Windows 11, an extension is ignored.
var deviceName = regexp.MustCompile(`(?i)^(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(?:COM|LPT)[1-9¹²³]) *(?:\.|$)`)

// CheckName returns an error if this host cannot store a file under a relative, slash-separated
// path. Windows would store some such files under another name, or discard their content.
func CheckName(name string) error { return CheckNames([]string{name}) }

// CheckNames is [CheckName] for files that must exist side by side. On Windows, it also rejects
// paths that differ only in case.
func CheckNames(names []string) error {
	if !onWindows {
		return nil
	}
	return checkWindowsNames(names)
}

func checkWindowsNames(names []string) error {
	seen := map[string]string{}
	for _, name := range slices.Sorted(slices.Values(names)) {
		for part := range strings.SplitSeq(name, "/") {
			if reason := whyForbidden(part); reason != "" {
				return fmt.Errorf("the file name %q is %w: %s; use another name", name, ErrForbiddenName, reason)
			}
		}
		key := strings.ToUpper(name)
		if other, ok := seen[key]; ok && other != name {
			return fmt.Errorf("the file name %q is %w: it differs from %q only in case; use another name", name, ErrForbiddenName, other)
		}
		seen[key] = name
	}
	return nil
}

// whyForbidden returns the rule that an element of a path violates, or "".
func whyForbidden(part string) string {
	if i := strings.IndexFunc(part, func(r rune) bool { return r < ' ' || strings.ContainsRune(`<>:"\|?*`, r) }); i >= 0 {
		return fmt.Sprintf("it contains %q", part[i])
	}
	if device := deviceName.FindStringSubmatch(part); device != nil {
		return strings.ToUpper(device[1]) + " is the name of a device"
	}
	if part != "." && part != ".." && strings.TrimRight(part, ". ") != part {
		return "a name cannot end with a period or a space"
	}
	return ""
}
