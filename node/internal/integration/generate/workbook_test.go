package generate

import "testing"

func TestCellFormats(t *testing.T) {
	for format, isValid := range map[string]bool{
		"#,##0.00": true, `#,##0.00 "Ltt";[Red]-#,##0.00`: true, "dd.mm.yyyy hh:mm": true, "0.0%": true, "General": true, `0\"`: true,
		"#.##0,00 €": false, "0,00": false, "TT.MM.JJJJ": false, `0.00 "EUR`: false,
	} {
		g := newGenerator(mustParse(t, "{}"))
		g.checkCellFormat("", format)
		if (g.errors == 0) != isValid {
			t.Errorf("%s has %d errors", format, g.errors)
		}
	}
}
