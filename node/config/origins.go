package config

import "net/url"

// encodeOverrides records the source and location of each setting that is not a default. The
// result is a string because Config must remain comparable.
func encodeOverrides(origins []Origin) string {
	overrides := url.Values{}
	for _, o := range origins {
		if o.From != "default" {
			overrides[o.Key] = []string{o.From, o.Where}
		}
	}
	return overrides.Encode()
}

// Origins returns the current value of each setting, with the source that [Load] found for it.
func (c *Config) Origins() []Origin {
	overrides, _ := url.ParseQuery(c.overrides) // written by encodeOverrides
	var out []Origin
	for _, s := range settings() {
		o := Origin{Key: s.key, Value: hideCredentials(s.field(c).String()), From: "default", Where: s.reason, Env: s.env(), Help: s.help}
		if source, ok := overrides[s.key]; ok {
			o.From, o.Where = source[0], source[1]
		}
		out = append(out, o)
	}
	return out
}
