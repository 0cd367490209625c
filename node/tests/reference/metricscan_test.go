package reference

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"
)

type metric struct {
	name, kind, help string
	labels           []string
}

// metricScan finds the metrics that one file declares. A running node cannot list them all,
// because it omits metrics that have no samples yet, and a descriptor does not include the type.
type metricScan struct {
	src     *sources
	pkg     string
	helpers map[string]*ast.FuncLit // functions of the file, by name
	active  map[string]bool         // helpers that are being expanded
	labels  map[string][]string     // variables that hold label names
	kinds   map[string]string       // types of constant metrics, by the variable or field of their descriptor
	solved  map[token.Pos]bool      // for each constructor call, whether it could be evaluated
	metrics map[string]metric
}

// scanMetrics returns the declared metrics by name, and the declarations that it cannot evaluate.
func scanMetrics(src *sources) (metrics map[string]metric, unknown []string) {
	metrics = map[string]metric{}
	for _, f := range src.files {
		if !slices.ContainsFunc(f.Imports, func(i *ast.ImportSpec) bool { return strings.Contains(i.Path.Value, "client_golang/prometheus") }) {
			continue
		}
		s := metricScan{
			src: src, pkg: f.Name.Name, metrics: metrics, helpers: map[string]*ast.FuncLit{}, active: map[string]bool{},
			labels: map[string][]string{}, kinds: map[string]string{}, solved: map[token.Pos]bool{},
		}
		ast.Inspect(f, s.index)
		s.walk(f, "", map[string]string{})
		for _, pos := range slices.Sorted(maps.Keys(s.solved)) {
			if !s.solved[pos] {
				unknown = append(unknown, fmt.Sprint(src.fset.Position(pos)))
			}
		}
	}
	return metrics, unknown
}

// index records the file's functions and the types with which it collects descriptors.
func (s *metricScan) index(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		if n.Recv == nil && n.Body != nil {
			s.helpers[n.Name.Name] = &ast.FuncLit{Type: n.Type, Body: n.Body}
		}
	case *ast.CallExpr:
		kind, ok := strings.CutPrefix(nameOf(n.Fun), "prometheus.MustNewConst")
		if !ok {
			break
		}
		if kind == "Metric" {
			kind = strings.TrimSuffix(strings.TrimPrefix(nameOf(n.Args[1]), "prometheus."), "Value")
		}
		holder := nameOf(n.Args[0])
		s.kinds[holder[strings.LastIndex(holder, ".")+1:]] = strings.ToLower(kind)
	}
	return true
}

// walk visits the code under root, following calls to helpers with their string arguments.
// holder is the variable or field that receives the value of root.
func (s *metricScan) walk(root ast.Node, holder string, local map[string]string) {
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			s.walk(n.Value, nameOf(n.Key), local)
			return false
		case *ast.ValueSpec:
			for i, value := range n.Values {
				s.assign(n.Names[i].Name, value, local)
			}
			return false
		case *ast.AssignStmt:
			for i, value := range n.Rhs {
				s.assign(nameOf(n.Lhs[i]), value, local)
			}
			return false
		case *ast.CallExpr:
			s.declare(n, holder, local)
			s.expand(n, holder, local)
		}
		return true
	})
}

func (s *metricScan) assign(name string, value ast.Expr, local map[string]string) {
	if text, ok := s.src.text(s.pkg, value, local); ok {
		local[name] = text
	} else if labels, ok := s.labelNames(value, local); ok {
		s.labels[name] = labels
	} else if fn, ok := value.(*ast.FuncLit); ok {
		s.helpers[name] = fn
	}
	s.walk(value, name, local)
}

// expand walks the body of a called helper.
func (s *metricScan) expand(call *ast.CallExpr, holder string, outer map[string]string) {
	name := nameOf(call.Fun)
	fn := s.helpers[name]
	if fn == nil || s.active[name] {
		return
	}
	local, args := maps.Clone(outer), call.Args
	for _, field := range fn.Type.Params.List {
		for _, param := range field.Names {
			if len(args) == 0 {
				break
			}
			delete(local, param.Name)
			if text, ok := s.src.text(s.pkg, args[0], outer); ok {
				local[param.Name] = text
			}
			args = args[1:]
		}
	}
	s.active[name] = true
	s.walk(fn.Body, holder, local)
	s.active[name] = false
}

// declare records the metric that a call creates, if it creates one.
func (s *metricScan) declare(call *ast.CallExpr, holder string, local map[string]string) {
	constructor, ok := strings.CutPrefix(nameOf(call.Fun), "prometheus.New")
	if !ok || len(call.Args) == 0 {
		return
	}
	var name, help, labels ast.Expr = fieldOf(call.Args[0], "Name"), fieldOf(call.Args[0], "Help"), ast.NewIdent("nil")
	m := metric{kind: strings.ToLower(strings.TrimSuffix(strings.TrimSuffix(constructor, "Vec"), "Func"))}
	switch {
	case constructor == "Desc":
		name, help, labels, m.kind = call.Args[0], call.Args[1], call.Args[2], s.kindOf(holder)
	case strings.HasSuffix(constructor, "Vec"):
		labels = call.Args[1]
	}
	var hasName, hasHelp, hasLabels bool
	m.name, hasName = s.src.text(s.pkg, name, local)
	m.help, hasHelp = s.src.text(s.pkg, help, local)
	m.labels, hasLabels = s.labelNames(labels, local)
	complete := hasName && hasHelp && hasLabels && m.kind != ""
	s.solved[call.Pos()] = s.solved[call.Pos()] || complete
	if complete {
		s.metrics[m.name] = m
	}
}

// kindOf returns the type with which a descriptor is collected, or else the only type in the file.
func (s *metricScan) kindOf(holder string) string {
	if all := slices.Compact(slices.Sorted(maps.Values(s.kinds))); len(all) == 1 {
		return all[0]
	}
	return s.kinds[holder]
}

func (s *metricScan) labelNames(e ast.Expr, local map[string]string) ([]string, bool) {
	lit, ok := e.(*ast.CompositeLit)
	if !ok {
		labels, known := s.labels[nameOf(e)]
		return labels, known || nameOf(e) == "nil"
	}
	var labels []string
	for _, element := range lit.Elts {
		text, ok := s.src.text(s.pkg, element, local)
		if !ok {
			return nil, false
		}
		labels = append(labels, text)
	}
	return labels, true
}
