// Command bench measures the product's performance targets. The measurements are in
// node/tests/bench, because they use packages that only code under node may import.
package main

import "signalbox.internal/node/tests/bench"

func main() { bench.Main() }
