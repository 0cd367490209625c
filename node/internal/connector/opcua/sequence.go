package opcua

// sequence detects missing notification messages by their numbers.
type sequence struct {
	last      uint32
	keepAlive bool // the last message was one
	// conforming means that a message has repeated the number of a keep-alive, as specified. Until
	// then, the server may be one whose keep-alives consume a number.
	conforming bool
}

// missed records a message and returns how many are missing before it. A lower number is a wraparound.
func (s *sequence) missed(number uint32, keepAlive bool) uint32 {
	if keepAlive && (number < s.last || number == s.last && !s.keepAlive) {
		return 0 // it does not announce the next number
	}
	previous, expected := s.last, s.last+1
	s.conforming = s.conforming || s.keepAlive && number == previous && number > 0
	if s.keepAlive && s.conforming {
		expected = previous
	}
	s.last, s.keepAlive = number, keepAlive
	if previous == 0 || number <= previous {
		return 0
	}
	return number - expected
}
