package xmlmap

// Fragments maps consecutive elements of a document that have the same ancestors. It resolves those and each name
// once, and finds the end of an element while it parses it. It retains parts of the texts that it has read.
type Fragments struct {
	scanner scanner
	mapper  *mapper
	memory  *treeMemory
	parent  *node
	nodes   int // that an element may have
}

// NewFragments returns a parser for the elements after ancestors, which has their start tags in UTF-8. It returns nil
// if those or the options are invalid. Close it afterwards.
func NewFragments(ancestors string, o ParseOptions) *Fragments {
	f := &Fragments{scanner: scanner{reader: newReader(o)}, mapper: newMapper(o)}
	if o.check() != nil {
		return nil
	}
	for doc := []byte(ancestors); len(doc) > 0; {
		n, err := f.scanner.next(doc, ancestors[len(ancestors)-len(doc):])
		if err != nil {
			return nil
		}
		doc = doc[n:]
	}
	f.memory = treeMemories.Get().(*treeMemory) //nolint:errcheck // the pool holds nothing else
	f.parent, f.nodes, f.scanner.memory = f.scanner.cur, f.scanner.nodes, f.memory
	return f
}

// Next maps the element with whose start tag doc begins, as [Parse] would, and returns its length. text is a copy of
// doc. The length is 0 if the element is incomplete or invalid, and f is then unusable. Parse reports the reason.
func (f *Fragments) Next(doc []byte, text string) (value any, length int) {
	s := &f.scanner
	s.nodes, f.parent.kids = f.nodes, nil
	defer f.memory.reset()
	for length < len(doc) {
		n, err := s.next(doc[length:], text[length:])
		if err != nil {
			break
		}
		length += n
		if s.cur == f.parent {
			return f.mapper.value(f.parent.kids[0]), length
		}
	}
	return nil, 0
}

// Close returns the parser's memory. f may be nil.
func (f *Fragments) Close() {
	if f != nil {
		f.memory.release()
	}
}
