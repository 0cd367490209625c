package decimal

import (
	"math"
	"math/bits"
	"strconv"
)

// maxShort is how many digits a [Short] is read with: 10^maxShort fits into 64 bits.
const maxShort = 18

// Short is a decimal number that fits into a machine word, as nearly all do: it calculates
// many times as fast as [Number], with the same results. What does not fit is not ok, and
// so is every mistake: then Number has the result, or tells what is wrong.
type Short struct {
	coef   int64
	places int
}

// ParseShort reads a number without an exponent, of 18 digits at most.
func ParseShort(s string) (n Short, ok bool) {
	digits := unsigned(s)
	point := -1
	for i := range len(digits) {
		switch c := digits[i]; {
		case c-'0' <= 9:
			n.coef = n.coef*10 + int64(c-'0')
		case c == '.' && point < 0:
			point = i
		default:
			return Short{}, false
		}
		if i > maxShort {
			return Short{}, false
		}
	}
	if point >= 0 {
		n.places = len(digits) - point - 1
	}
	if len(digits) == 0 || len(digits) > maxShort || point == len(digits)-1 {
		return Short{}, false
	}
	if s[0] == '-' {
		n.coef = -n.coef
	}
	return n, true
}

// Add gives n+m, exact.
func (n Short) Add(m Short) (Short, bool) {
	places := max(n.places, m.places)
	x, okX := signed(scaled(n.coef, places-n.places))
	y, okY := signed(scaled(m.coef, places-m.places))
	const most = math.MaxInt64 / 2
	return Short{x + y, places}, okX && okY && max(x, -x, y, -y) < most
}

// Sub gives n-m, exact.
func (n Short) Sub(m Short) (Short, bool) { return n.Add(Short{-m.coef, m.places}) }

// Mul gives n*m, exact, with the places of both.
func (n Short) Mul(m Short) (Short, bool) {
	hi, lo := bits.Mul64(magnitude(n.coef), magnitude(m.coef))
	coef, ok := signed(hi, lo, n.coef < 0 != (m.coef < 0))
	return Short{coef, n.places + m.places}, ok
}

// Div gives n÷m with exactly scale places, rounded half to even.
func (n Short) Div(m Short, scale int) (Short, bool) { return n.divide(m, scale, false) }

// DivHalfUp is like [Short.Div], but rounds half away from zero.
func (n Short) DivHalfUp(m Short, scale int) (Short, bool) { return n.divide(m, scale, true) }

func (n Short) divide(m Short, scale int, isHalfUp bool) (Short, bool) {
	shift := scale + m.places - n.places
	hi, lo, negative := scaled(n.coef, max(0, shift))
	over, by, _ := scaled(m.coef, max(0, -shift))
	if scale < 0 || over != 0 || hi >= by { // by may be zero
		return Short{}, false
	}
	q, rest := bits.Div64(hi, lo, by)
	if q > math.MaxInt64 { // rounded up, the largest one would be 0
		return Short{}, false
	}
	if half := by - rest; rest > half || rest == half && (isHalfUp || q%2 == 1) {
		q++
	}
	coef, ok := signed(0, q, negative != (m.coef < 0))
	return Short{coef, scale}, ok
}

// String writes every digit.
func (n Short) String() string {
	text := strconv.AppendUint(make([]byte, 0, 24), magnitude(n.coef), 10)
	out := make([]byte, 0, 48)
	if n.coef < 0 {
		out = append(out, '-')
	}
	whole := len(text) - n.places
	if whole <= 0 {
		out = append(out, '0')
	} else {
		out = append(out, text[:whole]...)
	}
	if n.places == 0 {
		return string(out)
	}
	out = append(out, '.')
	for ; whole < 0; whole++ {
		out = append(out, '0')
	}
	return string(append(out, text[whole:]...))
}

func magnitude(n int64) uint64 {
	if n < 0 {
		return uint64(-n)
	}
	return uint64(n)
}

// scaled gives |n|×10^places in 128 bits, and whether n is negative. What needs more bits
// has all of them set.
func scaled(n int64, places int) (hi, lo uint64, negative bool) {
	if places > maxShort {
		return math.MaxUint64, math.MaxUint64, n < 0
	}
	power := uint64(1)
	for range places {
		power *= 10
	}
	hi, lo = bits.Mul64(magnitude(n), power)
	return hi, lo, n < 0
}

// signed makes a coefficient of 128 bits, if it fits.
func signed(hi, lo uint64, negative bool) (coef int64, ok bool) {
	if hi != 0 || lo > math.MaxInt64 {
		return 0, false
	}
	if negative {
		return -int64(lo), true
	}
	return int64(lo), true
}
