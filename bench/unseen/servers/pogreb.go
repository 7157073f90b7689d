package main

import "github.com/akrylysov/pogreb"

// Pogreb is a hash table, without transactions or range scans.
type database struct{ *pogreb.DB }

func open(directory string) (store, error) {
	const afterEveryWrite = -1
	db, err := pogreb.Open(directory+"/kv", &pogreb.Options{BackgroundSyncInterval: afterEveryWrite})
	return database{db}, err
}

func (d database) get(key string) (string, error) {
	value, err := d.Get([]byte(key))
	if err == nil && value == nil {
		err = errMissing
	}
	return string(value), err
}

func (d database) put(key, value string) error { return d.Put([]byte(key), []byte(value)) }

func (d database) delete(key string) error { return d.Delete([]byte(key)) }

func (d database) compact() error {
	_, err := d.Compact()
	return err
}
