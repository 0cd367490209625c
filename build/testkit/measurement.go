package testkit

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A row of the bench tier's table is a line of output: RowMarker, then work, result, baseline,
// target, bound and verdict, joined by RowSeparator.
const (
	RowMarker    = "MEASURED: "
	RowSeparator = " | "
)

// The verdicts of a measurement that has a bound.
const (
	Met    = "met"
	Missed = "MISSED" // the target is missed, but the bound holds
	Failed = "FAILED" // the bound does not hold
)

// Measurement is a benchmark result with its limits. Without a bound it is only reported.
type Measurement struct {
	work, unit, baselineName string
	value, baseline          float64
	compared                 float64 // what the limits apply to: the value, or its ratio to the baseline
	operator                 string
	target, bound            float64
}

// Measured returns a measurement in a unit such as "MB" or "/s".
func Measured(work string, value float64, unit string) Measurement {
	return Measurement{work: work, unit: unit, value: value, compared: value}
}

// Took returns a measurement in seconds.
func Took(work string, took time.Duration) Measurement { return Measured(work, took.Seconds(), "s") }

// Against adds a baseline in the same unit. The limits then apply to the value divided by the baseline.
func (m Measurement) Against(name string, baseline float64) Measurement {
	m.baselineName, m.baseline, m.compared = name, baseline, m.value/baseline
	return m
}

// Ratio replaces the quotient of Against, for example with the median of the rounds' ratios.
func (m Measurement) Ratio(ratio float64) Measurement {
	m.compared = ratio
	return m
}

// AtLeast sets the enforced minimum, which is also the default target.
func (m Measurement) AtLeast(bound float64) Measurement { return m.limit(">=", bound) }

// AtMost sets the enforced maximum, which is also the default target.
func (m Measurement) AtMost(bound float64) Measurement { return m.limit("<=", bound) }

// Under is like AtMost, but excludes the bound itself.
func (m Measurement) Under(bound float64) Measurement { return m.limit("<", bound) }

func (m Measurement) limit(operator string, bound float64) Measurement {
	m.operator, m.bound, m.target = operator, bound, cmp.Or(m.target, bound)
	return m
}

// Target sets a target that is stricter than the bound. Missing it is reported, but fails nothing.
func (m Measurement) Target(target float64) Measurement {
	m.target = target
	return m
}

// Verdict returns Met, Missed or Failed, or "-" if there is no bound.
func (m Measurement) Verdict() string {
	switch {
	case m.operator == "":
		return "-"
	case !m.satisfies(m.bound):
		return Failed
	case !m.satisfies(m.target):
		return Missed
	default:
		return Met
	}
}

// FailsTest reports whether the bound is violated and the test must enforce it; see [LogBoundsVariable].
func (m Measurement) FailsTest() bool {
	return m.Verdict() == Failed && os.Getenv(LogBoundsVariable) != "1"
}

func (m Measurement) satisfies(limit float64) bool {
	switch m.operator {
	case ">=":
		return m.compared >= limit && !math.IsInf(m.compared, 1) // a baseline of zero measured nothing
	case "<=":
		return m.compared <= limit
	default:
		return m.compared < limit
	}
}

// String returns the row that build/tiers collects.
func (m Measurement) String() string {
	result, limitUnit := quantity(m.value, m.unit), m.unit
	baseline, target, bound := "-", "-", "-"
	if m.baselineName != "" {
		limitUnit = "×"
		result = fmt.Sprintf("%s (%s)", quantity(m.compared, limitUnit), result)
		baseline = m.baselineName + ": " + quantity(m.baseline, m.unit)
	}
	if m.operator != "" {
		target, bound = m.operator+" "+quantity(m.target, limitUnit), m.operator+" "+quantity(m.bound, limitUnit)
	}
	work := strings.Join(strings.Fields(strings.ReplaceAll(m.work, "|", "/")), " ")
	return RowMarker + strings.Join([]string{work, result, baseline, target, bound, m.Verdict()}, RowSeparator)
}

// quantity formats a value with at least three significant digits.
func quantity(value float64, unit string) string {
	if unit == "s" && value < 1 {
		value, unit = value*1000, "ms"
	}
	number := strconv.FormatFloat(value, 'g', 3, 64)
	if math.Abs(value) >= 100 {
		number = strconv.FormatFloat(value, 'f', 0, 64)
	}
	if unit == "" || unit[0] == '/' {
		return number + unit
	}
	return number + " " + unit
}

// Report logs a measurement for the table of make bench, and fails the test if its bound does not hold.
// It does nothing in other tiers, because the result depends on the machine and its load.
func Report(tb testing.TB, m Measurement) {
	tb.Helper()
	switch {
	case !In(Bench):
	case m.FailsTest():
		tb.Errorf("%s", m)
	default:
		tb.Logf("%s", m)
	}
}

// Within reports a duration whose target is also its bound; see [Report].
func Within(tb testing.TB, what string, took, limit time.Duration) {
	tb.Helper()
	Report(tb, Took(what, took).AtMost(limit.Seconds()))
}

// Medians calls a and b in turns and returns the median result of each, so that a change
// in the machine's load affects both. The number of rounds should be odd.
func Medians[T cmp.Ordered](rounds int, a, b func() T) (ofA, ofB T) {
	as, bs := make([]T, rounds), make([]T, rounds)
	for i := range rounds {
		as[i], bs[i] = a(), b()
	}
	return Median(as), Median(bs)
}

// Median returns the middle value, for rounds that do not fit [Medians].
func Median[T cmp.Ordered](all []T) T { return slices.Sorted(slices.Values(all))[len(all)/2] }
