// An HTTP server in front of an embedded store. build.sh compiles it with one of the other files, which defines open.
//
//	server DIRECTORY ADDRESS
package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

var (
	errMissing  = errors.New("no such key")
	errMismatch = errors.New("the key has another value")
)

type table interface {
	get(key string) (string, error)
	put(key, value string) error
	delete(key string) error
}

type store interface {
	table
	compact() error
	Close() error
}

type transactional interface {
	update(func(table) error) error
	scan(prefix string) (map[string]string, error)
}

func route(pattern string, execute func(key, body string) (string, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		switch result, err := execute(r.URL.Query().Get("key"), string(body)); err {
		case nil:
			io.WriteString(w, result)
		case errMissing:
			http.Error(w, err.Error(), http.StatusNotFound)
		case errMismatch:
			http.Error(w, err.Error(), http.StatusConflict)
		default:
			log.Printf("%s: %v", pattern, err)
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

// The body is FROM|TO, or TO for a new key.
func compareAndSet(t table, key, body string) error {
	from, to, mustExist := strings.Cut(body, "|")
	switch value, err := t.get(key); {
	case err != nil && err != errMissing:
		return err
	case err == errMissing && !mustExist:
		return t.put(key, body)
	case err == nil && mustExist && value == from:
		return t.put(key, to)
	}
	return errMismatch
}

// The body is a JSON object. Values other than strings are stored as JSON.
func putAll(t table, body string) error {
	var entries map[string]json.RawMessage
	if err := json.Unmarshal([]byte(body), &entries); err != nil {
		return err
	}
	for key, raw := range entries {
		var value string
		if json.Unmarshal(raw, &value) != nil {
			value = string(raw)
		}
		if err := t.put(key, value); err != nil {
			return err
		}
	}
	return nil
}

func routeTransactions(db transactional) {
	route("POST /kv", func(key, body string) (string, error) {
		return "", db.update(func(t table) error { return compareAndSet(t, key, body) })
	})
	route("POST /batch", func(_, body string) (string, error) {
		return "", db.update(func(t table) error { return putAll(t, body) })
	})
	route("GET /scan", func(prefix, _ string) (string, error) {
		entries, err := db.scan(prefix)
		if err != nil {
			return "", err
		}
		text, err := json.Marshal(entries)
		return string(text), err
	})
}

func main() {
	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	db, err := open(os.Args[1])
	if err != nil {
		log.Fatalf("fatal: cannot open the database: %v", err)
	}
	route("GET /kv", func(key, _ string) (string, error) { return db.get(key) })
	route("PUT /kv", func(key, body string) (string, error) { return "", db.put(key, body) })
	route("DELETE /kv", func(key, _ string) (string, error) { return "", db.delete(key) })
	route("POST /compact", func(_, _ string) (string, error) { return "", db.compact() })
	if db, ok := db.(transactional); ok {
		routeTransactions(db)
	}

	server := http.Server{Addr: os.Args[2]}
	log.Printf("listening on %s", server.Addr)
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatalf("fatal: cannot serve: %v", err)
		}
	}()
	<-stopped.Done()
	if err := errors.Join(server.Shutdown(context.Background()), db.Close()); err != nil {
		log.Fatalf("fatal: cannot shut down: %v", err)
	}
}
