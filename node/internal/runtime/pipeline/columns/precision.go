package columns

import "signalbox.internal/node/internal/runtime/pipeline/convert"

// PrecisionOf returns what a column type stores of a value, and false unless that is a number or a time.
func PrecisionOf(driver, declared string) (convert.Precision, bool) {
	p, ok := precisionOf(driver, declared)
	p.Driver = driver
	return p, ok
}

func precisionOf(driver, declared string) (convert.Precision, bool) {
	const singleDigits = 7
	s := storageOf(driver, declared)
	isInteger := s.fieldType == "integer" || s.fieldType == "boolean" && s.max != ""
	switch {
	case driver == "sqlite": // it ignores sizes, and stores times as text
		return convert.Precision{Kind: "number", Bits: 64, Int64: s.exactInteger || isInteger}, s.fieldType == "decimal" || isInteger
	case isInteger:
		return convert.Precision{Kind: "number", Scale: new(0)}, true
	case s.fieldType == "decimal":
		p := convert.Precision{Kind: "number", Scale: s.scale}
		if s.digits > singleDigits {
			p.Bits = 64
		} else if s.digits > 0 {
			p.Bits = 32
		}
		return p, true
	}
	return convert.Precision{Kind: s.fieldType, Scale: s.scale}, s.fieldType == "date" || s.scale != nil
}
