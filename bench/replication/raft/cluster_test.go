// A cluster in one process and in virtual time, for the tests of changes of members and transfers of leadership.

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// Nodes are named by their slots, from 1. A node that is down is nil.
type cluster struct {
	*testing.T
	peers   []string
	nodes   []*node
	dirs    []string
	isNew   []bool
	clock   time.Time
	outbox  chan pb.Message
	wire    []packet
	blocks  func(packet) bool // a blocked packet waits, as in TCP
	crashes []string
}

type packet struct {
	from, to int
	pb.Message
}

func newCluster(t *testing.T, size int, mistake string) *cluster {
	log.SetOutput(io.Discard)
	c := &cluster{T: t, nodes: make([]*node, size+1), dirs: make([]string, size+1), isNew: make([]bool, size+1),
		clock: time.Unix(0, 0), outbox: make(chan pb.Message, 1<<14)}
	before := mutant
	t.Cleanup(func() { mutant, now, connect = before, time.Now, listen })
	mutant, now = mistake, func() time.Time { return c.clock }
	queues := map[uint64]chan pb.Message{}
	connect = func(uint64, []string) *transport { return &transport{queues: queues} }
	for slot := 1; slot <= size; slot++ {
		queues[uint64(slot)], c.dirs[slot] = c.outbox, t.TempDir()
		c.peers = append(c.peers, fmt.Sprintf("n%d:7000", slot))
	}
	c.heal()
	for slot := 1; slot <= size; slot++ {
		c.start(slot)
	}
	return c
}

func (c *cluster) heal() { c.blocks = func(packet) bool { return false } }
func (c *cluster) isolate(slot int) {
	c.blocks = func(p packet) bool { return p.from == slot || p.to == slot }
}

// on runs code in a node and then its event loop. A panic ends only that node.
func (c *cluster) on(slot int, code func(*node)) {
	n := c.nodes[slot]
	if n == nil {
		return
	}
	defer c.survive(slot)
	code(n)
	n.drain()
}

func (c *cluster) survive(slot int) {
	if failure := recover(); failure != nil {
		c.crashes = append(c.crashes, fmt.Sprintf("n%d: %v", slot, failure))
		c.kill(slot)
	}
	for len(c.outbox) > 0 {
		m := <-c.outbox
		c.wire = append(c.wire, packet{slot, int(slotOf(m.To)), m})
	}
}

func (c *cluster) kill(slot int) {
	if n := c.nodes[slot]; n != nil {
		n.wal.file.Close()
		c.nodes[slot] = nil
	}
}

// start leaves a new member down if two attempts to join fail.
func (c *cluster) start(slot int) {
	c.kill(slot)
	defer c.survive(slot)
	self := newcomer{slot: uint64(slot), peers: c.peers, dir: c.dirs[slot], joins: c.isNew[slot]}
	self.ask = func(host string) (string, error) {
		peer, _ := strconv.Atoi(host[1:])
		if !c.blocks(packet{from: slot, to: peer}) {
			if a := result(c.ask(peer, command{Op: "join", Member: self.slot})); a.status == 200 {
				return a.value, nil
			}
		}
		return "", errors.New("no response")
	}
	for range 2 {
		if id := self.identify(); id != 0 {
			c.nodes[slot] = newNode(id, c.peers, c.dirs[slot])
			c.nodes[slot].drain()
			return
		}
	}
}

func (c *cluster) wipe(slot int) {
	c.kill(slot)
	must(os.RemoveAll(c.dirs[slot]))
	must(os.Mkdir(c.dirs[slot], 0o700))
	c.isNew[slot] = true
}

// lose discards the packets that are waiting, as when connections break.
func (c *cluster) lose() {
	for _, p := range c.wire {
		if p.Type == pb.MsgSnap {
			defer c.reportSnapshot(p)
		}
	}
	c.wire = nil
}

// The transport reports a snapshot as sent once it is in the socket.
func (c *cluster) reportSnapshot(p packet) {
	c.on(p.from, func(n *node) { n.raft.ReportSnapshot(p.To, raft.SnapshotFinish) })
}

func (c *cluster) deliver(count int) {
	for ; count > 0; count-- {
		i := slices.IndexFunc(c.wire, func(p packet) bool { return !c.blocks(p) })
		if i < 0 {
			return
		}
		p := c.wire[i]
		c.wire = slices.Delete(c.wire, i, i+1)
		if p.Type == pb.MsgSnap {
			c.reportSnapshot(p)
		}
		c.on(p.to, func(n *node) { n.step(p.Message) })
	}
}

func (c *cluster) settle() { c.deliver(1 << 10) }

func (c *cluster) tick() {
	c.clock = c.clock.Add(tick)
	for slot := range c.nodes {
		c.on(slot, (*node).tick)
	}
}

func (c *cluster) wait(ticks int) {
	for range ticks {
		c.tick()
		c.settle()
	}
}

func (c *cluster) send(slot int, what command) *request {
	q := &request{command: what, deadline: c.clock.Add(requestTimeout), gone: context.Background(), done: make(chan answer, 1)}
	c.on(slot, func(n *node) { n.accept(q) })
	return q
}

func (c *cluster) ask(slot int, what command) *request {
	q := c.send(slot, what)
	c.settle()
	return q
}
