package readings

import "github.com/ncruces/go-sqlite3"

// receiptState is the part of a [file] that concerns the messages which are stored, but not yet acknowledged.
type receiptState struct {
	receipts  map[string]bool
	byRow     map[int64]storedReceipt // those that this process has stored, until their message is processed
	processed map[string]bool         // those whose message is processed; they are only in memory
}

type storedReceipt struct {
	plain     string
	encrypted []byte
}

func (s *receiptState) clearReceipts() {
	*s = receiptState{receipts: map[string]bool{}, byRow: map[int64]storedReceipt{}, processed: map[string]bool{}}
}

// loadReceipts omits those that fail authentication, whose messages then repeat.
func (f *file) loadReceipts() error {
	f.clearReceipts()
	return f.query("SELECT data FROM receipt", func(s *sqlite3.Stmt) bool {
		if plain, err := f.keys.Decrypt(s.ColumnRawBlob(0), f.channel); err == nil {
			f.receipts[string(plain)] = true
		}
		return true
	})
}

// insertReceipt runs in the transaction that inserts the receipt's message, and adds it to stored.
func (f *file) insertReceipt(row int64, receipt string, stored map[int64]storedReceipt) error {
	if receipt == "" {
		return nil
	}
	data, err := f.keys.Encrypt([]byte(receipt), f.channel)
	if err != nil {
		return err
	}
	stored[row] = storedReceipt{receipt, data}
	return f.query("INSERT INTO receipt VALUES (?)", nil, data)
}

// noteStored follows the commit of insertReceipt.
func (s *receiptState) noteStored(stored map[int64]storedReceipt) {
	for row, r := range stored {
		s.receipts[r.plain], s.byRow[row] = true, r
		delete(s.processed, r.plain)
	}
}

// deleteReceipt runs in the transaction that deletes the receipt's message. A power failure therefore
// restores both or neither.
func (f *file) deleteReceipt(row int64) error {
	r, ok := f.byRow[row]
	if !ok {
		return nil
	}
	return f.query("DELETE FROM receipt WHERE data = ?", nil, r.encrypted)
}

// noteProcessed follows the commit of deleteReceipt.
func (s *receiptState) noteProcessed(rows []int64) {
	for _, row := range rows {
		if r, ok := s.byRow[row]; ok {
			s.processed[r.plain] = true
			delete(s.byRow, row)
		}
	}
}

func (f *file) deleteReceipts() error {
	if len(f.receipts) == 0 {
		return nil
	}
	err := f.write(func() error { return f.query("DELETE FROM receipt", nil) })
	if err == nil {
		f.clearReceipts()
	}
	return err
}
