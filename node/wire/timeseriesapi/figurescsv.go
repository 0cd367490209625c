package timeseriesapi

import (
	"fmt"
	"strconv"
)

func numberCell(n any) string {
	if f, ok := n.(float64); ok {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return fmt.Sprint(n)
}
