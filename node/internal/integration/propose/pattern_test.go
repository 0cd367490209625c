package propose

import (
	"fmt"
	"strings"
	"testing"
)

// marked splits a text at « and ».
func marked(text string) Marked {
	before, rest, _ := strings.Cut(text, "«")
	part, after, _ := strings.Cut(rest, "»")
	return Marked{before, part, after}
}

func TestBestPatternFindsTheValueInAnotherText(t *testing.T) {
	for _, c := range []struct{ example, other, want string }{
		{"Your order «INV-2027-001» has shipped", "Re: INV-2028-17.", "INV-2028-17"},
		{"Order no. «4711» of 12 March", "3 items, Order no.98 of 1 May", "98"},
		{"Total: «1.249,50» EUR, 3 items", "Total: -7 EUR", "-7"},
		{"Name: «Ada King»\nCity: Ulm", "Name: Jo van Dam\r\nCity: Kiel", "Jo van Dam"},
		{"Name:\n«Ada»\nCity: Ulm", "Name:\r\nJo\r\nCity: Kiel", "Jo"},
		{"Main St 5,« 10115 »Berlin", "Ring 12, 80331 München", "80331"},
		{"ada@«example.com»", "jo@mail.example.org", "mail.example.org"},
		{"«Müller», Anna", "van Dam, Jo", "van Dam"},
		{"(ref «a+b») paid", "(ref c d) open", "c d"},
		{"«AB-123»", "XY-987", "XY-987"},
		{"12 x «30» x 45", "1 x 2 x 3", "2"},
	} {
		patterns := Patterns(marked(c.example), []string{c.other})
		if len(patterns) == 0 || fmt.Sprint(patterns[0].Found[0]) != "["+c.want+"]" {
			t.Errorf("%q: got %v; want %q first", c.example, patterns, c.want)
		}
	}
}

func TestNoPatternForSpaces(t *testing.T) {
	if patterns := Patterns(marked("a« »b"), nil); patterns != nil {
		t.Errorf("got %v", patterns)
	}
}

func TestWholeExampleMustMatchWholeText(t *testing.T) {
	for _, p := range Patterns(marked("«AB-123»"), []string{"see AB-123"}) {
		if len(p.Found[0]) > 0 {
			t.Errorf("%s matches a part", p.Text)
		}
	}
}
