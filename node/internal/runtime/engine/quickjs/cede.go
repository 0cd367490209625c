package quickjs

// Cede reduces the memory budget of calls by the bytes that another engine currently uses.
// A quarter of the budget always remains.
func (e *Engine) Cede(bytes int64) {
	a := &e.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	a.budget = max(e.cfg.Memory-bytes, e.cfg.Memory/4)
	a.dispatch()
}
