package odb

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/odb/message"
)

// Limits of [ChannelSpec.Track].
const (
	maxTrackedNames = 16
	maxKeyNameBytes = 64
	maxKeyPathBytes = 500
)

// CheckKeyName returns an error unless name is a valid name for a business key.
func CheckKeyName(name string) error {
	isInvalid := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-.", r)
	}
	if name == "" || len(name) > maxKeyNameBytes || strings.ContainsFunc(name, isInvalid) {
		return fmt.Errorf("invalid key name %.80q: use letters, digits, _, - and ., at most %d bytes", name, maxKeyNameBytes)
	}
	return nil
}

// ParseKeyPath splits a dotted path of [ChannelSpec.Track] into field names. A backslash makes the
// next character part of the name.
func ParseKeyPath(path string) ([]string, error) {
	if len(path) > maxKeyPathBytes {
		return nil, fmt.Errorf("the path has %d bytes; the limit is %d", len(path), maxKeyPathBytes)
	}
	fields, escaped := []string{""}, false
	for _, r := range path {
		switch {
		case escaped || r != '\\' && r != '.':
			fields[len(fields)-1] += string(r)
			escaped = false
		case r == '.':
			fields = append(fields, "")
		default:
			escaped = true
		}
	}
	if escaped || slices.Contains(fields, "") {
		return nil, errors.New(`must be field names separated by dots, such as buyer.id; write \. for a dot within a name`)
	}
	return fields, nil
}

func (s *ChannelSpec) validateTrack(f *Faults) {
	if len(s.Track) > maxTrackedNames {
		f.Add("/track", "has %d keys; the limit is %d", len(s.Track), maxTrackedNames)
		return
	}
	for _, name := range sortedKeys(s.Track) {
		err := CheckKeyName(name)
		if err == nil {
			_, err = ParseKeyPath(s.Track[name])
		}
		if err != nil {
			f.Report("/track/"+escapePointer(name), message.Of(err))
		}
	}
}
