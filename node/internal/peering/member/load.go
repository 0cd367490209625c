package member

// RoundLoad rounds a number of in-flight requests down, so that not every request is gossiped.
func RoundLoad(load int64) int {
	step := int64(1)
	for step*8 < load {
		step *= 2
	}
	return int(load / step * step)
}
