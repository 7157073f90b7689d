package main

import (
	"strings"

	"github.com/rosedblabs/rosedb/v2"
)

// A database or a batch.
type handle interface {
	Get(key []byte) ([]byte, error)
	Put(key, value []byte) error
	Delete(key []byte) error
}

type keys struct{ handle handle }

type database struct {
	keys
	*rosedb.DB
}

func open(directory string) (store, error) {
	options := rosedb.DefaultOptions
	options.DirPath = directory + "/kv" // Merges use a sibling directory.
	options.Sync = true
	db, err := rosedb.Open(options)
	return database{keys{db}, db}, err
}

func (k keys) get(key string) (string, error) {
	value, err := k.handle.Get([]byte(key))
	if err == rosedb.ErrKeyNotFound {
		err = errMissing
	}
	return string(value), err
}

func (k keys) put(key, value string) error { return k.handle.Put([]byte(key), []byte(value)) }

func (k keys) delete(key string) error { return k.handle.Delete([]byte(key)) }

func (d database) update(change func(table) error) error {
	batch := d.NewBatch(rosedb.DefaultBatchOptions)
	if err := change(keys{batch}); err != nil {
		batch.Rollback()
		return err
	}
	return batch.Commit()
}

func (d database) scan(prefix string) (map[string]string, error) {
	entries := map[string]string{}
	d.AscendGreaterOrEqual([]byte(prefix), func(key, value []byte) (bool, error) {
		if !strings.HasPrefix(string(key), prefix) {
			return false, nil
		}
		entries[string(key)] = string(value)
		return true, nil
	})
	return entries, nil
}

func (d database) compact() error { return d.Merge(true) }
