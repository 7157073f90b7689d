// A correct store that starts at once: a log of JSON lines, which is rewritten after every 50 writes.
package main

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"sync"
)

var (
	lock   sync.Mutex
	values = map[string]string{}
	log    *os.File
	writes int
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func open(path string, flags int) *os.File {
	file, err := os.OpenFile(path, flags, 0o644)
	check(err)
	return file
}

func record(changes map[string]string) {
	check(json.NewEncoder(log).Encode(changes))
	check(log.Sync())
}

func checkpoint() {
	check(log.Close())
	log = open("/data/next", os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	record(values)
	check(os.Rename("/data/next", "/data/log"))
	folder := open("/data", os.O_RDONLY)
	check(folder.Sync())
	check(folder.Close())
}

func serve(response http.ResponseWriter, request *http.Request) {
	key := request.URL.Path
	body, err := io.ReadAll(request.Body)
	lock.Lock()
	defer lock.Unlock()
	if value, exists := values[key]; request.Method == "GET" && (exists || key == "/") {
		io.WriteString(response, value)
	} else if request.Method == "PUT" && err == nil {
		record(map[string]string{key: string(body)})
		values[key] = string(body)
		if writes++; writes%50 == 0 {
			checkpoint()
		}
	} else {
		response.WriteHeader(404)
	}
}

func main() {
	log = open("/data/log", os.O_RDONLY|os.O_CREATE)
	// A torn last line ends the replay.
	for lines := json.NewDecoder(log); lines.Decode(&values) == nil; {
	}
	checkpoint()
	check(http.ListenAndServe(":8080", http.HandlerFunc(serve)))
}
