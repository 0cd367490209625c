package payload

import (
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/shape"
)

// Params are the query and path parameters of a request. The name lists give their order.
type Params struct {
	QueryNames []string
	Query      map[string][]string
	PathNames  []string
	Path       map[string]string
}

// Merge adds the parameters to o: the path wins over the body, the body over the query. Values
// are strings unless s requires a number, a boolean or a list.
func (p Params) Merge(o *library.Object, s *shape.Shape) {
	if len(p.QueryNames) > 0 {
		p.mergeQuery(o, s)
	}
	if len(p.PathNames) == 0 {
		return
	}
	found := &library.Object{}
	for _, name := range p.PathNames {
		found.Set(name, p.Path[name])
	}
	s.Fields(found)
	for name, value := range found.All() {
		o.Set(name, value)
	}
}

func (p Params) mergeQuery(o *library.Object, s *shape.Shape) {
	found := o
	if o.Len() > 0 {
		found = &library.Object{}
	}
	for _, name := range p.QueryNames {
		if values := p.Query[name]; len(values) == 1 {
			found.Set(name, values[0])
		} else {
			found.Set(name, values)
		}
	}
	s.Fields(found)
	if found == o {
		return
	}
	for name, value := range found.All() {
		if _, taken := o.Get(name); !taken {
			o.Set(name, value)
		}
	}
}
