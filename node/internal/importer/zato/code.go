package zato

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
)

// Code describes the Python code that is deployed with the configuration.
type Code struct {
	Services      []string
	Caches        []CacheUse
	Broken        bool // it has errors, so Services may be incomplete
	Authorization bool // it mentions the Authorization header
}

// CacheUse is a place in the code that names a cache.
type CacheUse struct {
	Name, File string
	Line       int
}

// addCode makes the code's services known, and adds the caches that only the code names.
func (c *converter) addCode(in *Input) {
	if c.cfg.Code == nil {
		return
	}
	for _, name := range c.cfg.Code.Services {
		c.current["service/"+name] = json.RawMessage(`{"engine":"python"}`)
	}
	defined := map[string]bool{"": true}
	for _, o := range in.objects {
		if o.typ.family == familyCache {
			defined[scalarText(o.attrs["name"])] = true
		}
	}
	for _, use := range c.cfg.Code.Caches {
		if !defined[use.Name] && c.current["cache/"+importer.CleanName(use.Name)] == nil {
			defined[use.Name] = true
			o := &object{section: "cache_builtin", file: use.File, line: use.Line, attrs: map[string]any{"name": use.Name}}
			o.classify()
			in.objects = append(in.objects, o)
		}
	}
}

// callsPython reports whether the service of a channel is Python code, which expects the request as Zato passes it.
func (c *converter) callsPython(j *job) bool {
	var spec struct{ Engine string }
	return json.Unmarshal(c.current["service/"+scalarText(j.spec["service"])], &spec) == nil && spec.Engine == "python"
}

// forPython adapts a channel to a service that parses its own input.
func (c *converter) forPython(j *job) {
	switch j.spec["body"] {
	case "auto":
		j.set("body", "text")
		j.notes = slices.DeleteFunc(j.notes, func(n importer.Note) bool { return n.Attribute == "data_format" })
	case "form":
		j.set("multipart", true)
	}
	var stored struct {
		Pass bool `json:"pass_authorization"`
	}
	_ = json.Unmarshal(c.current["channel/"+j.as], &stored) // a new channel has no stored spec
	if stored.Pass || c.cfg.Code != nil && c.cfg.Code.Authorization {
		j.set("pass_authorization", true)
	}
}

// contentTypeOf returns the Content-Type by which Python services encode the data of an outgoing
// request, and parse its response.
func contentTypeOf(o *object) string {
	format := o.first("data_format")
	const form = "application/x-www-form-urlencoded"
	return map[string]string{"json": "application/json", "xml": "application/xml", "form": form, "form-data": form, "post": form}[strings.ToLower(format)]
}

func cacheAttributes() []attribute {
	return slices.Concat(
		formed(isWhole, mapped("items", "max_size")),
		noted(isTrue, "reading an item does not extend its expiry", "extend_expiry_on_get"),
		harmless("writing an item always sets its expiry", "extend_expiry_on_set"),
		harmless("self.cache.default uses the cache named default", "is_default"),
		harmless("items are stored in Redis and can have up to 1MiB", "max_item_size", "sync_method", "persistent_storage", "cache_type", "cache_id", "current_size"),
	)
}

// cache creates a cache that all nodes share and whose items expire only if the service says so.
func (c *converter) cache(j *job) {
	if j.spec["enabled"] == false {
		j.leave("set is_active to true and import again", "it is disabled")
		return
	}
	j.set("keep", "shared")
	j.set("expires", "0s")
	j.set("item_size", "1MiB")
	if n, ok := integer(j.o.attrs["max_size"]); ok && n > 0 {
		j.set("items", min(n, 1_000_000))
	}
}
