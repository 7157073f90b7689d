// Members change one at a time, when a committed entry is applied. A new member has a new ID, and votes once it has caught up.
// Each request names an ID and is checked again when it is applied, so it may be repeated or arrive late.

package main

import (
	"encoding/json"
	"fmt"
	"log"
	"slices"
	"strings"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

const (
	// An ID is generation*slots + slot. The slot is the node's position among the peers, and founders have generation 0.
	slots      = 1000
	retryTicks = 10
)

func slotOf(id uint64) uint64 { return id % slots }

func (n *node) memberIDs() []uint64  { return slices.Concat(n.members.Voters, n.members.Learners) }
func (n *node) votes(id uint64) bool { return slices.Contains(n.members.Voters, id) }

func (n *node) memberAt(slot uint64) uint64 {
	for _, id := range n.memberIDs() {
		if slotOf(id) == slot {
			return id
		}
	}
	return raft.None
}

func (n *node) isRemoved() bool { return n.applied > 0 && n.memberAt(slotOf(n.id)) != n.id }

// list is this node's own view, which may be stale.
func (n *node) list() answer {
	if n.applied == 0 {
		return answer{status: 503}
	}
	var lines strings.Builder
	for _, id := range n.memberIDs() {
		role := map[bool]string{true: "voter", false: "learner"}[n.votes(id)]
		fmt.Fprintf(&lines, "%s %s id=%d\n", hostOf(n.peers[slotOf(id)-1]), role, id)
	}
	return answer{200, lines.String()}
}

// acceptChange replaces the slot in a request by an ID. Even a request that seems to be done already passes through the log.
func (n *node) acceptChange(q *request) {
	if id := n.memberAt(q.Member); id != raft.None {
		q.Member = id
	} else if q.Op == "add" {
		q.Member += (n.state.Generation + 1) * slots
	}
	// The entry of "wait" follows the commit of the promotion, so a majority that holds it knows the new voter.
	if q.Op == "wait" && !n.votes(q.Member) {
		q.answer(answer{status: 409})
		return
	}
	n.queued = append(n.queued, q)
}

// changeFor returns the change that a command makes to the current members, if any.
func (n *node) changeFor(c command) (change pb.ConfChange, ok bool) {
	current := n.memberAt(slotOf(c.Member))
	change.NodeID = c.Member
	switch c.Op {
	case "remove":
		change.Type, ok = pb.ConfChangeRemoveNode, current == c.Member && (!n.votes(current) || len(n.members.Voters) > 2)
	case "add":
		change.Type, ok = pb.ConfChangeAddLearnerNode, current == raft.None && c.Member/slots == n.state.Generation+1
	case "promote":
		change.Type, ok = pb.ConfChangeAddNode, current == c.Member && !n.votes(current)
	}
	return
}

func (n *node) propose(c command) error {
	data, _ := json.Marshal(c)
	if change, ok := n.changeFor(c); ok {
		change.Context = data
		return n.raft.ProposeConfChange(change)
	}
	return n.raft.Propose(data)
}

func commandOf(e pb.Entry) (c command) {
	data := e.Data
	if e.Type == pb.EntryConfChange {
		var change pb.ConfChange
		must(change.Unmarshal(data))
		data = change.Context
	}
	if len(data) > 0 {
		must(json.Unmarshal(data, &c))
	}
	return c
}

func isChange(e pb.Entry) bool { return e.Type == pb.EntryConfChange }

func (n *node) applyChange(e pb.Entry, c command) answer {
	if change, ok := n.changeFor(c); ok && isChange(e) {
		n.members = *n.raft.ApplyConfChange(change)
		n.state.Generation = max(n.state.Generation, c.Member/slots)
		log.Printf("applied %s of member %d at %d", c.Op, c.Member, e.Index)
	} else if mutant == "change-twice" && isChange(e) { // only the node that proposes a change checks it
		log.Panicf("cannot %s member %d", c.Op, c.Member)
	}
	switch current := n.memberAt(slotOf(c.Member)); {
	case c.Op == "remove" && current == raft.None, c.Op == "add" && current == c.Member, c.Op == "wait" && n.votes(c.Member):
		return answer{status: 204}
	case c.Op == "join" && slices.Contains(n.members.Learners, current):
		return answer{200, fmt.Sprint(current)}
	}
	return answer{status: 409}
}

// tickMembers repeats requests, because Raft drops a change while another is pending, and promotes learners.
func (n *node) tickMembers() {
	for _, q := range n.proposed {
		if q.Member == 0 {
			continue
		}
		if q.ticks++; q.ticks%retryTicks == 0 {
			n.propose(q.command)
		}
	}
	if n.leader != n.id {
		return
	}
	for _, id := range n.members.Learners {
		if p := n.raft.Status().Progress[id]; p.State == tracker.StateReplicate && p.Match+keepEntries >= n.applied {
			n.propose(command{Op: "promote", Member: id})
		}
	}
}
