package generate

import (
	"net/http"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/target/reply"
)

// reservedHeaders are those that the node sets, in lower case.
const reservedHeaders = "connection, content-encoding, content-length, keep-alive, proxy-connection, te, trailer, transfer-encoding, upgrade, x-correlation-id"

func (g *generator) replyWriter(t *target) deferred[pipeline.Writer] {
	g.checkReplySettings(t)
	t.Unchanged, t.each, t.required = false, loop{}, true // a reply without values is valid
	if len(t.Fields) > 0 {
		g.parseFields(t)
	}
	o := reply.Options{Status: t.Reply.StatusOrDefault(), Body: replyBody(t.fields)}
	if o.Body != "json" {
		t.context.Output = columns.Text
	}
	t.fields = slices.DeleteFunc(t.fields, func(f field) bool { return f.isMapped() && !g.checkReplyField(t, f, o.Body) })
	switch {
	case o.Status < http.StatusOK || o.Status > 599:
		g.fail(t.at+".reply.status", "range", "min", "200", "max", "599")
	case o.Body != "" && slices.Contains([]int{http.StatusNoContent, http.StatusResetContent, http.StatusNotModified}, o.Status):
		g.fail(t.at+".reply.status", "reply_bodiless")
	}
	g.replies = append(g.replies, describeReply(t, o))
	return func() pipeline.Writer { return reply.New(o) }
}

func (g *generator) checkReplySettings(t *target) {
	channel := g.m.Source.Channel
	callerWaits := transportOf(g.m.Source) == "http" && channel["async"] != true
	if !callerWaits || channel["upgrade"] == "websocket" || channel["body"] == "soap" {
		g.fail(t.at+".reply", "reply_source")
	}
	const others = "targets other than a reply"
	g.onlyWith(t.at+".connection", t.Connection != "", others)
	g.onlyWith(t.at+".each", t.Each != "", others)
	g.onlyWith(t.at+".allow_empty", t.AllowEmpty, others)
	g.onlyWith(t.at+".unchanged", t.Unchanged, others)
	g.onlyWith(t.at+".otherwise", t.Otherwise, others)
}

// checkReplyOrder ensures that every valid record gets exactly one reply, after all other targets have it.
func (g *generator) checkReplyOrder() {
	first := slices.IndexFunc(g.m.Targets, model.Target.IsReply)
	for i := first; i >= 0 && i < len(g.m.Targets); i++ {
		t, at := g.m.Targets[i], index("targets", i)
		isLast := !slices.ContainsFunc(g.m.Targets[i+1:], model.Target.IsReply)
		switch {
		case !t.IsReply():
			g.fail(at, "reply_order")
		case isLast && t.When != nil:
			g.fail(at+".when", "reply_last")
		case !isLast && t.When == nil:
			g.fail(at+".when", "reply_condition")
		}
	}
}

// replyBody returns json, xml or text, or "" if a reply has no body.
func replyBody(fields []field) string {
	for _, f := range fields {
		if name := f.path[0].Name; f.isMapped() && reply.MediaTypes[name] != "" {
			return name
		}
	}
	return ""
}

// checkReplyField reports whether a mapped field has a place in a reply with this body.
func (g *generator) checkReplyField(t *target, f field, body string) bool {
	before, at := g.errors, f.at+".to"
	isNamed := len(f.path) > 1 && !f.path[1].List
	switch root := f.path[0].Name; {
	case root == "headers" && isNamed && len(f.path) == 2:
		g.checkReplyHeader(t, f)
	case reply.MediaTypes[root] == "", root == "text" && len(f.path) > 1, root == "xml" && !isNamed:
		g.fail(at, "reply_field", "path", f.To)
	case root != body:
		g.fail(at, "reply_body", "path", f.To, "body", body)
	case root == "xml" && !isBelowXMLRoot(t.Fields, f.path):
		g.fail(at, "reply_root", "path", f.To)
	}
	if f.path[0].Name != "json" && f.Type == "json" {
		g.fail(f.at+".type", "inapplicable", "with", "the fields below json")
	}
	return g.errors == before
}

// isBelowXMLRoot reports whether a path is within the single element that the first XML field starts with.
func isBelowXMLRoot(fields []model.Field, p model.Path) bool {
	if len(p) > 2 && p[2].List {
		return false
	}
	for _, f := range fields {
		if first := new(report).path("", f.To); f.Value != nil && len(first) > 1 && first[0] == p[0] {
			return first[1] == p[1]
		}
	}
	return false
}

func (g *generator) checkReplyHeader(t *target, f field) {
	name := strings.ToLower(f.path[1].Name)
	differsInCase := func(other model.Field) bool {
		return other.Value != nil && other.To != f.To && strings.EqualFold(other.To, f.To)
	}
	switch {
	case !httpguts.ValidHeaderFieldName(name), among(name, reservedHeaders), strings.HasPrefix(name, "signalbox-"):
		g.fail(f.at+".to", "reply_header", "name", f.path[1].Name)
	case slices.ContainsFunc(t.Fields, differsInCase):
		g.fail(f.at+".to", "field_conflict", "path", f.To)
	case name == "content-type" && !isUTF8Type(f.Value.Constant):
		g.fail(f.at+".value", "reply_type")
	}
}

func isUTF8Type(mediaType string) bool {
	_, charset, hasCharset := strings.Cut(strings.ToLower(mediaType), "charset=")
	return strings.Contains(mediaType, "/") && (!hasCharset || strings.Trim(charset, `" `) == "utf-8")
}

// unlessReplied returns no results for a reply if the condition of an earlier one holds. Each has checked its own fields.
func (g *generator) unlessReplied(t *target, results expr.Expr) expr.Expr {
	if !t.IsReply() {
		return results
	}
	for i, earlier := range slices.Backward(g.m.Targets[:t.index]) {
		if earlier.IsReply() && earlier.When != nil {
			s := recordScope()
			holds := g.orElse(s, expr.True, func() expr.Expr { return g.condition(s, index("targets", i)+".when", *earlier.When) })
			results = expr.If(holds, expr.None, results)
		}
	}
	return results
}

// isReplyText reports whether a field of a reply is a header or its text, which have neither null nor other types.
func (t *target) isReplyText(f field) bool {
	return t.IsReply() && among(f.path[0].Name, "headers, text")
}
