package registerlist

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/wire/deviceapi"
)

var (
	divisorHeading = regexp.MustCompile(`gain|divi|teiler`)
	decimalNumber  = regexp.MustCompile(`^[-+]?\d*[.,]?\d+([eE][-+]?\d{1,2})?$`)
	maybeThousands = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}[.,]\d{3}$`)
)

// number reads a cell with a decimal point or comma. An empty one is 0.
func (p *parser) number(r row, field string) (float64, error) {
	cell := p.cell(r, field)
	text, err := p.withDecimalPoint(strings.ReplaceAll(cmp.Or(cell.Text, "0"), "−", "-"), cell.Kind)
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || !decimalNumber.MatchString(text) {
		return 0, fmt.Errorf("the %s must be a number such as 0.1, got %.40q", field, cell.Text)
	}
	return n, nil
}

// withDecimalPoint returns a number with a decimal point, and without a thousands separator.
func (p *parser) withDecimalPoint(text string, kind xlsx.Kind) (string, error) {
	if kind != xlsx.Number && maybeThousands.MatchString(text) {
		separator, chosen := map[string]string{"point": ",", "comma": "."}[p.ask("decimal", text, "point", "comma")]
		if !chosen {
			return "", errors.New("the decimal separator is not set")
		}
		text = strings.ReplaceAll(text, separator, "")
	}
	return strings.ReplaceAll(text, ",", "."), nil
}

// conversion sets the scale, offset and deadband of a register.
func (p *parser) conversion(r row, out *deviceapi.Register) error {
	var errScale, errOffset, errDeadband error
	out.Scale, errScale = p.scale(r)
	out.Offset, errOffset = p.number(r, "offset")
	if out.Deadband, errDeadband = p.number(r, "deadband"); out.Deadband < 0 {
		errDeadband = errors.New("the deadband must not be negative")
	}
	return cmp.Or(errScale, errOffset, errDeadband)
}

// scale returns the multiplier, or 0 if there is none. For tenths, vendors write 0.1, 10 or -1.
func (p *parser) scale(r row) (float64, error) {
	text := p.cell(r, "scale").Text
	n, err := p.number(r, "scale")
	if err != nil || text == "" {
		return 0, err
	}
	if p.maybeDivisor != "" || p.given["scale"] != "" {
		switch p.ask("scale", cmp.Or(p.maybeDivisor, text), "multiply", "divide", "exponent") {
		case "":
			return 0, errors.New("the meaning of the scale is not set")
		case "divide":
			n = 1 / n
		case "exponent":
			if n != math.Trunc(n) || math.Abs(n) > 20 {
				return 0, fmt.Errorf("the exponent must be an integer from -20 to 20, got %.40q", text)
			}
			n = math.Pow10(int(n))
		}
	}
	if n == 0 || math.IsInf(n, 0) {
		return 0, errors.New("the scale must not be 0; leave it empty for an unscaled value")
	}
	if n == 1 {
		return 0, nil
	}
	return n, nil
}
