// A founder's ID is its slot. A new member asks its peers for the ID that "add" gave it, and saves that with its data.

package main

import (
	"log"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"go.etcd.io/raft/v3"
)

// A node without data joins the running cluster if this file exists, and is a founder otherwise.
const joinFile = "/etc/raftkv-join"

type newcomer struct {
	slot     uint64
	peers    []string
	dir      string
	joins    bool
	ask      func(host string) (id string, err error)
	failures int
}

func awaitID(slot uint64, peers []string, dir string) uint64 {
	self := newcomer{slot: slot, peers: peers, dir: dir, joins: exists(joinFile)}
	self.ask = func(host string) (string, error) { return call(host, "join", hostOf(peers[slot-1]), time.Second) }
	for ; ; time.Sleep(tick) {
		if id := self.identify(); id != raft.None {
			return id
		}
	}
}

// identify returns raft.None if no peer could tell the ID.
func (self *newcomer) identify() uint64 {
	path := filepath.Join(self.dir, "id")
	if !exists(path) {
		if !self.joins || exists(filepath.Join(self.dir, "wal")) {
			return self.slot
		}
		id, ok := self.askPeers()
		if !ok {
			return self.giveUp()
		}
		log.Printf("joining as member %s", id)
		replaceFile(path, []byte(id)).Close()
	}
	text, err := os.ReadFile(path)
	must(err)
	id, err := strconv.ParseUint(string(text), 10, 64)
	must(err)
	return id
}

func (self *newcomer) askPeers() (id string, ok bool) {
	for i, peer := range self.peers {
		if uint64(i+1) == self.slot {
			continue
		}
		id, err := self.ask(hostOf(peer))
		if err == nil {
			return id, true
		}
		log.Printf("cannot join through %s: %v", hostOf(peer), err)
	}
	return "", false
}

func (self *newcomer) giveUp() uint64 {
	if self.failures++; mutant == "join-or-found" && self.failures == 2 { // a node that finds no cluster takes itself for the first
		w, _, _, _ := openWAL(self.dir, []uint64{self.slot})
		w.file.Close()
		return self.slot
	}
	return raft.None
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
