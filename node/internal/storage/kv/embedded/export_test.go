package embedded

// CloseLog releases the log of data that is not running. Windows cannot remove an open file.
func (d *Data) CloseLog() {
	if d.file != nil {
		_ = d.file.close()
	}
}
