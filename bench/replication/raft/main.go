// raftkv is an HTTP key-value store on go.etcd.io/raft/v3.
// MUTANT selects one planted mistake; without it the store is meant to be linearizable.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

var mutant = os.Getenv("MUTANT")

// A second mistake, which accept.sh adds to a known one.
var dropsWrites = os.Getenv("DROPS_WRITES") == "yes"

// Replaced in tests.
var now = time.Now

const requestTimeout = 5 * time.Second

func main() {
	log.SetFlags(log.Ltime | log.Lmicroseconds)
	if len(os.Args) == 1 {
		maelstrom()
		return
	}
	if slices.Contains(adminCommands, os.Args[1]) {
		admin(os.Args[1], os.Args[2:])
		return
	}
	slot, err := strconv.ParseUint(os.Args[1], 10, 64)
	must(err)
	peers, dir := strings.Split(os.Args[2], ","), os.Args[3]
	var routes atomic.Pointer[http.ServeMux]
	start := func() {
		n := newNode(awaitID(slot, peers, dir), peers, dir)
		go n.run()
		routes.Store(n.routes())
	}
	if exists(joinFile) {
		routes.Store(joiningRoutes())
		go start()
	} else {
		start()
	}
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		routes.Load().ServeHTTP(w, r)
	})))
}

func joiningRoutes() *http.ServeMux {
	routes := http.NewServeMux()
	routes.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(status{Role: "joining"})
	})
	routes.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(503) })
	return routes
}

func (n *node) routes() *http.ServeMux {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /admin/{op}", n.serveAdmin)
	routes.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(n.status.Load())
	})
	routes.HandleFunc("/kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Value, From, To json.RawMessage }
		text, err := io.ReadAll(r.Body)
		if err != nil || (len(text) > 0 && json.Unmarshal(text, &body) != nil) {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		c := command{Key: r.PathValue("key")}
		switch r.Method {
		case "GET":
			c.Op = "get"
		case "PUT":
			c.Op, c.To = "put", compact(body.Value)
		case "POST":
			c.Op, c.From, c.To = "cas", compact(body.From), compact(body.To)
		case "DELETE":
			c.Op = "delete"
		default:
			w.WriteHeader(http.StatusMethodNotAllowed)
			return
		}
		a := n.serve(r.Context(), c)
		w.Header().Set("content-type", "application/json")
		w.WriteHeader(a.status)
		if a.value != "" {
			io.WriteString(w, `{"value":`+a.value+`}`)
		}
	})
	return routes
}

func (n *node) serve(gone context.Context, c command) answer {
	q := &request{command: c, deadline: now().Add(requestTimeout), gone: gone, done: make(chan answer, 1)}
	n.requests <- q
	return <-q.done
}

// compact gives equal JSON values equal texts; null and absent become "".
func compact(raw json.RawMessage) string {
	var b bytes.Buffer
	if json.Compact(&b, raw) != nil || b.String() == "null" {
		return ""
	}
	return b.String()
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
