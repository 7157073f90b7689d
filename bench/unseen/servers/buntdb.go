package main

import (
	"strings"

	"github.com/tidwall/buntdb"
)

type database struct{ *buntdb.DB }
type transaction struct{ *buntdb.Tx }

func open(directory string) (store, error) {
	db, err := buntdb.Open(directory + "/kv.db")
	if err != nil {
		return nil, err
	}
	var config buntdb.Config
	if err := db.ReadConfig(&config); err != nil {
		return nil, err
	}
	config.SyncPolicy = buntdb.Always
	return database{db}, db.SetConfig(config)
}

func (t transaction) get(key string) (string, error) {
	value, err := t.Get(key)
	if err == buntdb.ErrNotFound {
		err = errMissing
	}
	return value, err
}

func (t transaction) put(key, value string) error {
	_, _, err := t.Set(key, value, nil)
	return err
}

func (t transaction) delete(key string) error {
	if _, err := t.Delete(key); err != buntdb.ErrNotFound {
		return err
	}
	return nil
}

func (d database) get(key string) (value string, err error) {
	err = d.View(func(tx *buntdb.Tx) error {
		value, err = transaction{tx}.get(key)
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

func (d database) update(change func(table) error) error {
	return d.Update(func(tx *buntdb.Tx) error { return change(transaction{tx}) })
}

func (d database) scan(prefix string) (map[string]string, error) {
	entries := map[string]string{}
	return entries, d.View(func(tx *buntdb.Tx) error {
		return tx.AscendGreaterOrEqual("", prefix, func(key, value string) bool {
			if !strings.HasPrefix(key, prefix) {
				return false
			}
			entries[key] = value
			return true
		})
	})
}

func (d database) compact() error { return d.Shrink() }
