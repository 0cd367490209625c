package file

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/odb"
)

// CheckInputName returns why a channel would not read a file with a name, or nil.
func CheckInputName(rules odb.FileRules, name string) error {
	pattern, err := glob.Compile(DecodeName(rules.Pattern))
	switch {
	case err != nil:
		return fmt.Errorf("the channel's pattern is invalid: %w", err)
	case name == "" || len(name) > maxName || !utf8.ValidString(name):
		return fmt.Errorf("a file name of at most %d bytes is required", maxName)
	case strings.ContainsAny(name, `/\:`) || strings.ContainsFunc(name, unicode.IsControl):
		return errors.New("the name must not contain a slash, a backslash, a colon or a control character")
	case ignored(name) || parseMarker(rules.DoneFile, false).matches(name):
		return errors.New("the channel ignores hidden, temporary and marker files; rename the file")
	case !pattern.Match(DecodeName(name)):
		return fmt.Errorf("the channel reads only files that match %s; rename the file", rules.Pattern)
	}
	return nil
}

// Deposit writes a file as a channel's sender would, followed by its marker if the channel requires one.
// The name must have passed [CheckInputName]. The error is fs.ErrExist if it is in use.
func Deposit(ctx context.Context, s System, rules odb.FileRules, name string, content []byte) error {
	if err := depositOne(ctx, s, name, content, false); err != nil {
		return err
	}
	m := parseMarker(rules.DoneFile, false)
	if !m.required() {
		return nil
	}
	if err := depositOne(ctx, s, m.nameFor(name), nil, true); err != nil {
		return fmt.Errorf("the file was written, but not its marker %s: %s", m.nameFor(name), err.Error())
	}
	return nil
}

func depositOne(ctx context.Context, s System, name string, content []byte, replace bool) (err error) {
	if to, ok := s.(uploadSystem); ok && to.Uploads().Direct {
		_, err = writeDirect(ctx, to, name, bytes.NewReader(content), replace)
	} else {
		_, err = writeWhole(ctx, s, name, content, replace)
	}
	return err
}
