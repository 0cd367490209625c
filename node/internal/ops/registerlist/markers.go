package registerlist

import (
	"regexp"
	"strings"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/connector/modbus"
)

var (
	groupedHex      = regexp.MustCompile(`(?i)^0x[\da-f]{4}( [\da-f]{4})+$`)
	markerSeparator = regexp.MustCompile(`[,;/]? +|[;/]`)
	unmarkedHex     = regexp.MustCompile(`(?i)^(f+|7f+|f+e)$`)
	maybeHexMarker  = regexp.MustCompile(`^8(000|0{7}|0{15})$`)
)

// markers returns the no-value markers of a row, separated by spaces. Strings and coils have none.
func (p *parser) markers(r row, register string) (string, error) {
	cell := strings.ReplaceAll(p.cell(r, "missing").Text, "−", "-")
	hasNumbers := strings.Count(register, ":") > 1 && !strings.Contains(register, ":string")
	if cell == "" || !hasNumbers {
		return "", nil
	}
	if groupedHex.MatchString(cell) {
		cell = strings.ReplaceAll(cell, " ", "")
	}
	var texts []string
	for _, text := range markerSeparator.Split(strings.ReplaceAll(cell, ",0x", " 0x"), -1) {
		switch hex := markedHex.FindStringSubmatch(text); {
		case text == "" || strings.EqualFold(text, "nan"): // NaN is always null
		case hex != nil:
			texts = append(texts, "0x"+hex[1]+hex[2])
		case unmarkedHex.MatchString(text), maybeHexMarker.MatchString(text) && p.ask("markers", text, "decimal", "hex") == "hex":
			texts = append(texts, "0x"+text)
		default:
			plain, err := p.withDecimalPoint(text, r.at(p.columns["missing"]).Kind)
			if err != nil {
				return "", err
			}
			texts = append(texts, plain)
		}
	}
	markers, err := readings.ParseMarkers(texts)
	if err == nil {
		err = modbus.CheckMarkers(register, markers)
	}
	return strings.Join(texts, " "), err
}
