// Package embedded is a Redis in the process: what it holds is in memory.
//
// It offers [Data]. Commands work on one key each, and keep their order on it. The commands
// themselves are miniredis'; times to live, a bound on memory and lists of keys are ours.
// It imports nothing of ours.
package embedded
