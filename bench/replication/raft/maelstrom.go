// Without arguments, the store is a Maelstrom node for `ordeal run --bin`. Unlike TCP, its messages still pass a one-way cut.

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"os"
	"slices"
	"sync"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type fields = map[string]any

type body struct {
	Type                 string
	ID                   any      `json:"msg_id"`
	Self                 string   `json:"node_id"`
	Nodes                []string `json:"node_ids"`
	Raft                 []byte
	Key, Value, From, To json.RawMessage
}

func maelstrom() {
	var lock sync.Mutex
	var self string
	var n *node
	out := json.NewEncoder(os.Stdout)
	send := func(to string, b fields) {
		lock.Lock()
		defer lock.Unlock()
		must(out.Encode(fields{"src": self, "dest": to, "body": b}))
	}
	connect = func(_ uint64, peers []string) *transport { return overMessages(peers, send) }
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 1<<26)
	for in.Scan() {
		var m struct {
			Src  string
			Body body
		}
		must(json.Unmarshal(in.Bytes(), &m))
		switch b := m.Body; {
		case b.Type == "init":
			self = b.Self
			n = newNode(uint64(slices.Index(b.Nodes, self)+1), b.Nodes, os.Getenv("ORDEAL_DATA_DIR"))
			go n.run()
			send(m.Src, fields{"type": "init_ok", "in_reply_to": b.ID})
		case n == nil:
		case b.Type == "raft":
			var message pb.Message
			must(message.Unmarshal(b.Raft))
			select {
			case n.net.inbox <- message:
			default:
			}
		default:
			go func() { send(m.Src, n.reply(b)) }()
		}
	}
}

func overMessages(peers []string, send func(string, fields)) *transport {
	t := &transport{make(chan pb.Message, 4096), make(chan func(*raft.RawNode), 4096), map[uint64]chan pb.Message{}}
	for i, peer := range peers {
		queue := make(chan pb.Message, 4096)
		t.queues[uint64(i+1)] = queue
		go func() {
			for m := range queue {
				data, _ := m.Marshal()
				send(peer, fields{"type": "raft", "raft": data})
				t.report(m, true)
			}
		}()
	}
	return t
}

var operations = map[string]string{"read": "get", "write": "put", "cas": "cas"}

// Maelstrom's error codes, by HTTP status. Any other status is 0, an unknown outcome.
var errorCodes = map[int]int{404: 20, 409: 22, 501: 10, 503: 11}

func (n *node) reply(b body) fields {
	a := answer{status: 501}
	if op, ok := operations[b.Type]; ok {
		c := command{Op: op, Key: string(b.Key), From: compact(b.From), To: compact(b.To) + compact(b.Value)}
		a = n.serve(context.Background(), c)
	}
	if a.status >= 300 {
		return fields{"type": "error", "code": errorCodes[a.status], "in_reply_to": b.ID}
	}
	reply := fields{"type": b.Type + "_ok", "in_reply_to": b.ID}
	if a.value != "" {
		reply["value"] = json.RawMessage(a.value)
	}
	return reply
}
