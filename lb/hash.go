package lb

import (
	"math"
	"strings"
)

// hashLoadFactor is the maximum ratio of a backend's load to its fair share under the Hash policy.
// Above that ratio, requests go to the next-best backend for their key.
const hashLoadFactor = 1.25

// hashLoadFloor is the number of requests in flight below which a backend never counts as overloaded.
// On an idle cluster, a single request already exceeds a fair share. The floor is the same on every
// node, whatever its cores, so that all nodes decide alike. A lower concurrency limit still applies.
const hashLoadFloor = 32

// pickByHash selects the backend for a key by weighted rendezvous hashing with bounded loads. When
// a backend is removed, only its keys are remapped, and they map to it again when it returns.
// Overloaded backends are skipped. All nodes compute the same mapping.
func (b *Balancer) pickByHash(candidates []candidate, keyHash uint64) *Backend {
	load, weight := 1.0, 0.0
	for _, c := range candidates {
		load += float64(b.loadOf(c.Backend))
		weight += c.share
	}
	var best, first *Backend
	bestScore, firstScore := math.Inf(1), math.Inf(1)
	for _, c := range candidates {
		score := rendezvousScore(keyHash, c.place) / c.share
		if score < firstScore {
			first, firstScore = c.Backend, score
		}
		maxLoad := max(hashLoadFloor, math.Ceil(hashLoadFactor*load*c.share/weight))
		if score < bestScore && float64(b.loadOf(c.Backend)) < maxLoad {
			best, bestScore = c.Backend, score
		}
	}
	if best == nil {
		return first
	}
	return best
}

// rendezvousScore returns a backend's score for a key. Scores are positive; the lowest wins.
func rendezvousScore(keyHash, backendHash uint64) float64 {
	return -math.Log((float64(mixBits(keyHash^backendHash)>>11) + 1) / (1 << 53))
}

// hashText returns a hash (FNV-1a) that is stable across nodes and versions.
func hashText(text string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	return mixBits(h)
}

// mixBits is the SplitMix64 finalizer: every bit of x affects every bit of the result.
func mixBits(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// stripPort returns an address without its port.
func stripPort(hostPort string) string {
	host, _, _ := strings.CutLast(hostPort, ":")
	return host
}
