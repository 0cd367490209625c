package odb

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"signalbox.internal/odb/message"
)

var (
	nameEmpty     = message.Template{Code: "setting_required", Text: "the name is empty"}
	nameTooLong   = message.Template{Code: "setting_max_length", Text: "the name has more than {max} characters"}
	nameCharacter = message.Template{
		Code: "name_character",
		Text: "the name {name} has the invalid character {character} at {position}; a name starts with a letter or a digit and may contain letters, digits, spaces and any of ._-:()@+",
	}
)

// MaxName is the longest name of a definition, in characters.
const MaxName = 150

// CleanName trims name and puts it into Unicode's composed form (NFC), so that
// the same name typed on two keyboards is the same row in every database.
func CleanName(name string) string { return norm.NFC.String(strings.TrimSpace(name)) }

// CheckName says what is wrong with a cleaned name; nil when nothing is.
// Databases differ in what they hold to be equal (trailing blanks, Unicode
// forms, empty strings), so names are kept to what all of them agree on.
func CheckName(name string) error {
	switch {
	case name == "":
		return nameEmpty.New()
	case name != CleanName(name):
		return fmt.Errorf("the name %q has leading or trailing whitespace or is not in Unicode form NFC", name)
	case utf8.RuneCountInString(name) > MaxName:
		return nameTooLong.New("max", strconv.Itoa(MaxName))
	}
	for i, r := range name {
		plain := unicode.IsLetter(r) || unicode.IsDigit(r)
		if !plain && (i == 0 || !unicode.IsMark(r) && !strings.ContainsRune(" ._-:()@+", r)) {
			return nameCharacter.New("name", strconv.Quote(name), "character", strconv.QuoteRune(r), "position", strconv.Itoa(i))
		}
	}
	return nil
}
