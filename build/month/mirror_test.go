//go:build linux

package month_test

import (
	"slices"
	"strings"

	"signalbox.internal/node/wire/todoapi"
)

// sendCatalog puts a complete catalog into the inbox. The mirrored table must then have exactly these articles.
func (s *site) sendCatalog(skus ...string) {
	s.mu.Lock()
	s.expected = slices.DeleteFunc(s.expected, func(entry string) bool { return strings.HasPrefix(entry, "article ") })
	s.mu.Unlock()
	text := "SKU;Name\n"
	for _, sku := range skus {
		text += sku + ";N" + sku + "\n"
		s.expect("article " + sku + " N" + sku)
	}
	s.catalog = skus
	s.drop(s.number()+".txt", text)
}

// replaceArticle discontinues the oldest of four articles, and adds a new one.
func (s *site) replaceArticle() {
	skus := slices.Clone(s.catalog[min(1, len(s.catalog)):])
	for len(skus) < 4 {
		skus = append(skus, s.number())
	}
	s.sendCatalog(skus...)
}

// shrinkCatalog removes most articles, which must wait for an operator's confirmation.
func (s *site) shrinkCatalog() {
	s.verify()
	before := len(s.catalog)
	s.sendCatalog(s.catalog[0])
	items := s.awaitTodo("a removal", hasKinds(todoapi.KindRemoval))
	removal := items[slices.IndexFunc(items, func(item todoapi.TodoItem) bool { return item.Kind == todoapi.KindRemoval })].Removal
	var rows int
	s.must(s.warehouse.QueryRow("SELECT count(*) FROM catalog").Scan(&rows))
	if rows != before {
		s.t.Fatalf("%s: the mirror has %d rows before the confirmation, want %d", s.name, rows, before)
	}
	s.run("integrations", "confirm", "catalog", removal.ID)
	s.verify()
}
