package footer

import (
	"regexp"
	"strings"
	"unicode"
)

// maxLabelWords is the number of a text's words among which a total is looked for, as in "Region North Total".
const maxLabelWords = 4

var footerLabel = regexp.MustCompile(`(?i)^(?:[#*=_-]{3}|# |\PL*(?:` +
	`end|eof|footer|trailer|trl|count|records?|rows|lines|number of|mean|average|(?:closing )?balance|exported|generated|created|printed|source|note|page|` +
	`ende|anzahl|datensätze|zeilen|mittelwert|durchschnitt|\pL*saldo|kontostand|exportiert|erstellt|gedruckt|stand|quelle|hinweis|seite)(?:\PL|$))`)

func isSubtotalWord(word string) bool { return word == "subtotal" || word == "zwischensumme" }

func isTotalWord(word string) bool {
	switch word {
	case "total", "totals", "subtotal", "sum", "insgesamt", "ergebnis", "totale", "totales", "totaal", "totalt", "somme", "somma", "soma", "suma", "summa",
		"razem", "celkem", "yhteensä", "összesen", "toplam", "итого", "всего", "合计", "合計", "总计", "總計", "σ":
		return true
	}
	return strings.HasPrefix(word, "gesamt") || strings.HasSuffix(word, "summe") || strings.HasSuffix(word, "summen")
}

// isQualifier reports whether a word can be part of a total's wording, as in "Grand total" or "Summe netto".
func isQualifier(word string) bool {
	switch word {
	case "grand", "sub", "overall", "general", "général", "net", "gross", "netto", "brutto", "amount", "betrag", "eur", "usd", "gbp", "chf":
		return true
	}
	return false
}

// isTotalWording reports whether a text names a total, and nothing else.
func isTotalWording(text string) bool {
	isOther := func(word string) bool { return !isTotalWord(word) && !isQualifier(word) }
	return hasWord(text, isTotalWord) && !hasWord(text, isOther)
}

// hasWord reports whether one of the first words of a text matches, in lower case.
func hasWord(text string, matches func(string) bool) bool {
	count := 0
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if count++; count > maxLabelWords {
			break
		}
		if matches(strings.ToLower(word)) {
			return true
		}
	}
	return false
}

// label returns the first cell that has a letter, and does not start with a number.
func (r Row) label() string {
	for _, cell := range r.Cells {
		if cell != "" && !unicode.IsDigit(rune(cell[0])) && strings.ContainsFunc(cell, unicode.IsLetter) {
			return cell
		}
	}
	return ""
}

// HasTotalLabel reports whether a row's first text has a word such as Total or Summe. It is cheap enough for every row.
func (r Row) HasTotalLabel() bool {
	return (r.Text != "" || mayHaveTotalWord(r.label())) && r.hasWord(isTotalWord)
}

// mayHaveTotalWord is false for an ASCII text without three letters in a row, such as most keys.
func mayHaveTotalWord(text string) bool {
	letters := 0
	for i := range len(text) {
		letters++
		if (text[i]|0x20)-'a' > 'z'-'a' {
			letters = 0
		}
		if letters == len("sum") || text[i] > unicode.MaxASCII {
			return true
		}
	}
	return false
}

// lineStart returns the line up to its first gap, because a label can cross fixed columns.
func (r Row) lineStart() string {
	start, _, _ := strings.Cut(strings.TrimSpace(r.Text), "  ")
	return start
}

func (r Row) hasWord(matches func(string) bool) bool {
	return hasWord(r.label(), matches) || hasWord(r.lineStart(), matches)
}

func (r Row) hasTotalWording() bool {
	return isTotalWording(r.label()) || isTotalWording(r.lineStart())
}

func (r Row) hasFooterLabel() bool {
	return r.HasTotalLabel() || footerLabel.MatchString(r.label()) || footerLabel.MatchString(strings.Join(r.Cells, "")) || footerLabel.MatchString(r.Text)
}
