// A node runs Raft in one goroutine, applies its entries, and answers the requests that wait for them.

package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const (
	tick          = 100 * time.Millisecond // one heartbeat; an election takes 10 to 19
	snapshotEvery = 500
	keepEntries   = 200
	readRetry     = 500 * time.Millisecond
)

type command struct {
	ID       uint64
	Op, Key  string
	From, To string `json:",omitempty"`
	Member   uint64 `json:",omitempty"`
}

// 200 and 204 took effect, 404 and 409 are refusals, 503 was never proposed, 504 is unknown.
type answer struct {
	status int
	value  string
}

type request struct {
	command
	deadline time.Time
	gone     context.Context
	done     chan answer
	answered bool
	ticks    int // the age of an admin request
}

func (q *request) answer(a answer) {
	if !q.answered {
		q.answered = true
		q.done <- a
	}
}

type readBatch struct {
	reads []*request
	sent  time.Time
	index uint64
}

type state struct {
	Data  map[string]string
	Chain uint32 // checksum of all applied entries, for the log only

	Generation uint64 `json:",omitempty"` // of the newest member
}

type status struct {
	Role   string `json:"role"`
	Term   uint64 `json:"term"`
	Leader uint64 `json:"leader"`
}

type node struct {
	id, leader, applied, snapshotAt uint64

	peers    []string
	raft     *raft.RawNode
	log      *raft.MemoryStorage
	wal      *wal
	net      *transport
	hard     pb.HardState
	members  pb.ConfState
	state    state
	requests chan *request
	status   atomic.Pointer[status]

	queued    []*request            // waiting for a leader
	proposed  map[uint64]*request   // by command ID
	asking    map[uint64]*readBatch // waiting for a read index
	confirmed []*readBatch          // waiting to apply it
	byIndex   map[uint64]*request
	transfer  *request
	held      heldState
}

func newNode(id uint64, peers []string, dir string) *node {
	n := &node{id: id, peers: peers, log: raft.NewMemoryStorage(), requests: make(chan *request, 1024),
		proposed: map[uint64]*request{}, asking: map[uint64]*readBatch{}}
	n.byIndex = map[uint64]*request{}
	var founders, initial []uint64
	for i := range peers {
		founders = append(founders, uint64(i+1))
	}
	if id == slotOf(id) {
		initial = founders
	}
	n.status.Store(&status{Role: "follower"})
	var snapshot pb.Snapshot
	var entries []pb.Entry
	n.wal, snapshot, n.hard, entries = openWAL(dir, initial)
	if mutant == "restart-forgets-members" { // the members come from the command line at every start
		snapshot.Metadata.ConfState = pb.ConfState{Voters: founders}
	}
	n.heldStart(entries)
	if !raft.IsEmptySnap(snapshot) {
		must(n.log.ApplySnapshot(snapshot))
	}
	must(n.log.Append(entries))
	must(n.log.SetHardState(n.hard))
	n.restore(snapshot)
	c := &raft.Config{ID: id, HeartbeatTick: 1, ElectionTick: 10, Storage: n.log, Applied: n.applied,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, CheckQuorum: true, PreVote: true, StepDownOnRemoval: true,
		Logger: &raft.DefaultLogger{Logger: log.Default()}}
	if ticks, err := strconv.Atoi(os.Getenv("ELECTION_TICKS")); err == nil {
		c.ElectionTick = ticks
	}
	if mutant == "lease-read" { // the lease is counted in ticks, and checked once per election timeout
		c.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	if mutant == "deaf-leader" { // the library's default: a leader that hears nobody stays, and its heartbeats prevent an election
		c.CheckQuorum = false
	}
	if mutant == "commit-old-term" { // one entry per message, as in Figure 8; the mistake itself is in the edit script
		c.MaxSizePerMsg, c.MaxCommittedSizePerReady = 0, 1<<20
	}
	var err error
	n.raft, err = raft.NewRawNode(c)
	must(err)
	n.net = connect(slotOf(id), peers)
	return n
}

func (n *node) run() {
	ticker := time.NewTicker(tick)
	for {
		n.drain()
		select {
		case <-ticker.C:
			n.tick()
		case m := <-n.net.inbox:
			n.step(m)
			for i := len(n.net.inbox); i > 0; i-- {
				n.step(<-n.net.inbox)
			}
		case report := <-n.net.reports:
			report(n.raft)
		case q := <-n.requests:
			n.accept(q)
		}
	}
}

func (n *node) drain() {
	for n.dispatch(); n.raft.HasReady(); n.dispatch() {
		n.handle(n.raft.Ready())
	}
}

func (n *node) tick() {
	n.raft.Tick()
	n.expire()
	n.tickMembers()
	n.tickTransfer()
}

// step drops a message for an earlier or later member at this address.
func (n *node) step(m pb.Message) {
	if m.To == n.id && !n.heldStep(m) && !(m.Type == pb.MsgProp && n.blocksWrites()) {
		n.raft.Step(m)
	}
}

func (n *node) accept(q *request) {
	switch {
	case q.Op == "list":
		q.answer(n.list())
	case n.isRemoved():
		q.answer(answer{status: 503})
	case q.Op == "transfer-leadership":
		n.startTransfer(q)
	case q.Member != 0:
		n.acceptChange(q)
	default:
		n.queued = append(n.queued, q)
	}
}

// dispatch hands queued requests to Raft, which forwards them if this node follows.
func (n *node) dispatch() {
	if len(n.queued) == 0 || n.raft.BasicStatus().Lead == raft.None {
		return
	}
	var reads []*request
	for _, q := range n.queued {
		if q.answered {
			continue
		}
		if q.Op == "get" {
			reads = append(reads, q)
			continue
		}
		if q.ID == 0 {
			q.ID = rand.Uint64() | 1
		}
		if !n.blocksWrites() && n.propose(q.command) == nil {
			n.proposed[q.ID] = q
		} else if n.proposed[q.ID] == nil {
			q.answer(answer{status: 503})
		}
	}
	n.queued = nil
	if len(reads) == 0 || n.heldDispatch(reads) {
		return
	}
	id := rand.Uint64()
	n.asking[id] = &readBatch{reads: reads, sent: now()}
	n.raft.ReadIndex(binary.BigEndian.AppendUint64(nil, id))
}

func (n *node) handle(rd raft.Ready) {
	n.heldReady(&rd)
	if !raft.IsEmptyHardState(rd.HardState) {
		n.hard = rd.HardState
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		n.wal.replace(rd.Snapshot, n.hard, rd.Entries)
		must(n.log.ApplySnapshot(rd.Snapshot))
		n.restore(rd.Snapshot)
		log.Printf("installed snapshot %d", n.applied)
	} else if len(rd.Entries) > 0 || !raft.IsEmptyHardState(rd.HardState) {
		// A restart must not undo a change of members, so its commit index is synced too.
		n.wal.append(n.hard, rd.Entries, rd.MustSync || slices.ContainsFunc(rd.CommittedEntries, isChange))
	}
	must(n.log.Append(rd.Entries))
	n.net.send(rd.Messages)
	if rd.SoftState != nil && rd.Lead != n.leader {
		n.leaderChanged(rd.Lead)
	}
	role := "follower"
	if n.leader == n.id {
		role = "leader"
	}
	n.status.Store(&status{role, n.hard.Term, n.leader})
	if mutant == "match-by-index" && n.leader == n.id { // the leader waits for a position, whichever entry ends up there
		for _, e := range rd.Entries {
			var c command
			if json.Unmarshal(e.Data, &c) == nil && n.proposed[c.ID] != nil {
				n.byIndex[e.Index] = n.proposed[c.ID]
			}
		}
	}
	for _, e := range rd.CommittedEntries {
		n.apply(e)
	}
	for _, s := range rd.ReadStates {
		id := binary.BigEndian.Uint64(s.RequestCtx)
		if b := n.asking[id]; b != nil {
			delete(n.asking, id)
			b.index = s.Index
			n.confirmed = append(n.confirmed, b)
		}
	}
	n.confirmed = slices.DeleteFunc(n.confirmed, func(b *readBatch) bool {
		if b.index > n.applied {
			return false
		}
		n.answerReads(b.reads)
		return true
	})
	n.raft.Advance(rd)
}

func (n *node) answerReads(reads []*request) {
	for _, q := range reads {
		if value, ok := n.state.Data[q.Key]; ok {
			q.answer(answer{200, value})
		} else {
			q.answer(answer{status: 404})
		}
	}
}

func (n *node) leaderChanged(leader uint64) {
	n.leader = leader
	n.askAgain(0)
	n.noticeSuccessor()
	if mutant == "lost-leader-fails" { // "leadership lost" is reported as a definite failure
		for id, q := range n.proposed {
			q.answer(answer{status: 503})
			delete(n.proposed, id)
		}
	}
	if mutant == "retry-twice" && leader != raft.None { // proposes again to the new leader; nothing removes duplicates
		for _, q := range n.proposed {
			if !slices.Contains(n.queued, q) {
				n.queued = append(n.queued, q)
			}
		}
	}
}

func (n *node) askAgain(age time.Duration) {
	for id, b := range n.asking {
		if now().Sub(b.sent) >= age {
			n.queued = append(n.queued, b.reads...)
			delete(n.asking, id)
		}
	}
}

func (n *node) expire() {
	n.askAgain(readRetry)
	late := func(q *request) bool { return now().After(q.deadline) || q.gone.Err() != nil }
	for id, q := range n.proposed {
		if late(q) {
			q.answer(answer{status: 504})
			delete(n.proposed, id)
		}
	}
	unsent := func(q *request) bool {
		if late(q) && n.proposed[q.ID] == nil {
			q.answer(answer{status: 503})
		}
		return q.answered
	}
	n.queued = slices.DeleteFunc(n.queued, unsent)
	for _, b := range n.confirmed {
		b.reads = slices.DeleteFunc(b.reads, unsent)
	}
}

func (n *node) apply(e pb.Entry) {
	c, generation := commandOf(e), n.state.Generation
	a := answer{status: 204}
	if c.Member != 0 {
		a = n.applyChange(e, c)
	} else if len(e.Data) > 0 {
		old, exists := n.state.Data[c.Key]
		switch {
		case c.Op == "delete":
			delete(n.state.Data, c.Key)
		case c.Op == "cas" && !exists && c.From != "":
			a.status = 404
		case c.Op == "cas" && old != c.From:
			a.status = 409
		case dropsWrites && e.Index%50 == 0: // acknowledged, but not stored
		default:
			n.state.Data[c.Key] = c.To
		}
	}
	n.applied = e.Index
	n.state.Chain = crc32.Update(n.state.Chain, crc32.IEEETable, e.Data)
	if e.Index%100 == 0 {
		log.Printf("applied %d checksum %d", e.Index, n.state.Chain)
	}
	if q := n.byIndex[e.Index]; q != nil {
		q.answer(a)
		delete(n.byIndex, e.Index)
	}
	if q := n.proposed[c.ID]; q != nil {
		q.answer(a)
		delete(n.proposed, c.ID)
	}
	// A new member accepts only a snapshot that lists it.
	if e.Index-n.snapshotAt >= snapshotEvery || n.state.Generation > generation {
		n.snapshot(e.Index)
	}
}

func (n *node) snapshot(index uint64) {
	data, _ := json.Marshal(n.state)
	s, err := n.log.CreateSnapshot(index, &n.members, data)
	must(err)
	var tail []pb.Entry
	if last, _ := n.log.LastIndex(); last > index {
		tail, err = n.log.Entries(index+1, last+1, 1<<62)
		must(err)
	}
	n.wal.replace(s, n.hard, tail)
	if first, _ := n.log.FirstIndex(); index >= first+keepEntries {
		must(n.log.Compact(index - keepEntries))
	}
	n.snapshotAt = index
}

func (n *node) restore(s pb.Snapshot) {
	fresh := state{Data: map[string]string{}}
	if mutant == "snapshot-merge" && n.state.Data != nil { // decodes into the live map, so deleted keys survive
		fresh.Data = n.state.Data
	}
	if len(s.Data) > 0 {
		must(json.Unmarshal(s.Data, &fresh))
	}
	n.state, n.applied, n.snapshotAt = fresh, s.Metadata.Index, s.Metadata.Index
	n.members = s.Metadata.ConfState
}
