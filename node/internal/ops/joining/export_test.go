package joining

// FromBox has a box say that it is another one than it is.
func FromBox(cfg Config, box string) Config {
	cfg.box = box
	return cfg
}
