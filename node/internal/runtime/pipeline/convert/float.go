package convert

import (
	"math"
	"math/big"
	"strconv"
	"strings"
)

// The significant digits that floating-point numbers store.
const (
	singleDigits = 7  // a column with more has 64 bits
	exactDigits  = 15 // 64 bits always hold so many
)

// fitsFloat reports whether a floating-point column returns the same number.
func (o *options) fitsFloat(value string) bool {
	if len(value) <= exactDigits && *o.Digits >= exactDigits && o.Zeros != "pad" {
		return true
	}
	if o.Int64 && !strings.Contains(value, ".") {
		if _, err := strconv.ParseInt(value, 10, 64); err == nil {
			return true
		}
	}
	if !fitsDigits(value, *o.Digits) {
		return false
	}
	return o.Zeros != "pad" || fitsScaledFloat(nearestFloat(value), valueOr(o.Scale, 0), *o.Digits)
}

func fitsDigits(value string, limit int) bool {
	significant := strings.Trim(value, "-0.")
	digits := len(significant) - strings.Count(significant, ".")
	if digits == 0 || digits > limit {
		return digits == 0
	}
	number := nearestFloat(value)
	size := math.Abs(number)
	if limit <= singleDigits {
		return fitsSingle(size)
	}
	if size <= 1e-307 || size >= 1e308 {
		return false
	}
	return digits <= exactDigits || size <= 1<<53 && strconv.FormatFloat(number, 'f', -1, 64) == trimZeros(value)
}

// fitsSingle reports whether 32 bits store a number so that it is shown unchanged, with six or else seven digits.
func fitsSingle(size float64) bool {
	if size <= 1e-37 || size >= 1e38 {
		return false
	}
	stored := single(size)
	if size > 1<<24 && stored != size {
		return false
	}
	if short := withPrecision(stored, singleDigits-1); single(short) == stored {
		return short == size
	}
	return withPrecision(stored, singleDigits) == size
}

func single(f float64) float64 { return float64(float32(f)) }

// withPrecision rounds a positive number to significant digits. The next larger number makes a tie round up.
func withPrecision(f float64, digits int) float64 {
	return nearestFloat(strconv.FormatFloat(math.Nextafter(f, math.Inf(1)), 'e', digits-1, 64))
}

// fitsScaledFloat imitates MySQL, which rounds the fraction of a FLOAT(M,D) or DOUBLE(M,D) in binary. The error can
// show within its D places.
func fitsScaledFloat(value float64, scale, limit int) bool {
	whole, factor := math.Floor(value), math.Pow10(scale)
	stored := whole + math.Round((value-whole)*factor)/factor
	if limit <= singleDigits {
		stored = single(stored)
	}
	exact := new(big.Rat).SetFloat64(stored)
	return exact != nil && nearestFloat(exact.FloatString(scale)) == value
}
