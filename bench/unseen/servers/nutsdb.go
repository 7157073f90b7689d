package main

import (
	"errors"
	"log"
	"strings"

	"github.com/nutsdb/nutsdb"
)

const bucket = "kv"

type database struct{ *nutsdb.DB }
type transaction struct{ *nutsdb.Tx }

func open(directory string) (store, error) {
	db, err := nutsdb.Open(nutsdb.DefaultOptions, nutsdb.WithDir(directory))
	return database{db}, err
}

func isMissing(err error) bool {
	return nutsdb.IsKeyNotFound(err) || errors.Is(err, nutsdb.ErrNotFoundKey) || errors.Is(err, nutsdb.ErrNotFoundBucket)
}

func (t transaction) get(key string) (string, error) {
	entry, err := t.Get(bucket, []byte(key))
	if isMissing(err) {
		return "", errMissing
	}
	if err != nil {
		return "", err
	}
	return string(entry.Value), nil
}

func (t transaction) put(key, value string) error {
	return t.Put(bucket, []byte(key), []byte(value), nutsdb.Persistent)
}

func (t transaction) delete(key string) error {
	if err := t.Delete(bucket, []byte(key)); !isMissing(err) {
		return err
	}
	return nil
}

// View and Update do not preserve the identity of the callback's error in every release.
func within(run func(func(*nutsdb.Tx) error) error, use func(table) error) (err error) {
	outer := run(func(tx *nutsdb.Tx) error {
		err = use(transaction{tx})
		return err
	})
	if err != nil {
		return err
	}
	return outer
}

func (d database) get(key string) (value string, err error) {
	err = within(d.View, func(t table) error {
		value, err = t.get(key)
		return err
	})
	return value, err
}

func (d database) put(key, value string) error {
	return d.update(func(t table) error { return t.put(key, value) })
}

func (d database) delete(key string) error {
	return d.update(func(t table) error { return t.delete(key) })
}

func (d database) update(change func(table) error) error { return within(d.Update, change) }

func (d database) scan(prefix string) (map[string]string, error) {
	entries := map[string]string{}
	return entries, d.View(func(tx *nutsdb.Tx) error {
		found, err := tx.RangeScan(bucket, []byte(prefix), []byte(prefix+"\xff"))
		if errors.Is(err, nutsdb.ErrRangeScan) { // The range is empty.
			return nil
		}
		for _, entry := range found {
			entries[string(entry.Key)] = string(entry.Value)
		}
		return err
	})
}

func (d database) compact() error {
	err := d.Merge()
	// With one file there is nothing to merge. 0.12 has no named error for that.
	if err != nil && strings.Contains(err.Error(), "waiting to be merged") {
		return nil
	}
	if err == nil {
		log.Print("merged")
	}
	return err
}
