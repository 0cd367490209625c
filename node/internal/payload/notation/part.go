package notation

import "strings"

// Part selects text as the functions split and substring of an integration do.
type Part struct {
	// Position counts from 1, or from the end if it is negative. With 0, the whole text is selected.
	Position int `json:"position"`

	Split     bool   `json:"split,omitempty"`     // Position counts pieces instead of characters
	Separator string `json:"separator,omitempty"` // of the pieces; white space if it is empty
	Length    int    `json:"length,omitempty"`    // in characters; 0 selects all the rest
}

func (p Part) of(text string) string {
	switch {
	case p.Position == 0:
		return text
	case !p.Split:
		return p.characters([]rune(text))
	case p.Separator == "":
		return p.piece(strings.Fields(text))
	case p.Separator == " ":
		text = strings.TrimSpace(text)
	}
	return p.piece(strings.Split(text, p.Separator))
}

func (p Part) index(count int) int {
	if p.Position < 0 {
		return count + p.Position
	}
	return p.Position - 1
}

func (p Part) piece(pieces []string) string {
	if i := p.index(len(pieces)); i >= 0 && i < len(pieces) {
		return strings.TrimSpace(pieces[i])
	}
	return ""
}

func (p Part) characters(all []rune) string {
	rest := all[min(max(p.index(len(all)), 0), len(all)):]
	if p.Length > 0 {
		rest = rest[:min(p.Length, len(rest))]
	}
	return string(rest)
}
