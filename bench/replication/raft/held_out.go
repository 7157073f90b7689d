// The held-out mistakes of HELD-OUT.md. Do not read this file while you work on the search.

package main

import (
	"encoding/binary"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const heldSpan = 700 * time.Millisecond

type heldState struct {
	started, until time.Time
	term           uint64
	skipped        []uint64
}

func (n *node) heldStart(entries []pb.Entry) {
	n.held.started = now()
	for _, e := range entries {
		if mutant == "held-1" && isChange(e) {
			n.hard.Commit = max(n.hard.Commit, e.Index)
		}
	}
}

func (n *node) heldStep(m pb.Message) (drop bool) {
	return mutant == "held-4" && m.Type == pb.MsgVote && now().Sub(n.held.started) < heldSpan
}

func (n *node) heldDispatch(reads []*request) (done bool) {
	if mutant != "held-4" {
		return false
	}
	s := n.raft.BasicStatus()
	if s.RaftState != raft.StateLeader || s.Term != n.held.term || s.Commit > n.applied || !now().Before(n.held.until) {
		return false
	}
	n.answerReads(reads)
	return true
}

func (n *node) heldReady(rd *raft.Ready) {
	hasSnapshot := !raft.IsEmptySnap(rd.Snapshot)
	switch mutant {
	case "held-2":
		if hasSnapshot && n.applied == 0 {
			must(n.log.ApplySnapshot(rd.Snapshot))
			n.restore(rd.Snapshot)
			rd.Snapshot = pb.Snapshot{}
		}
	case "held-3":
		if members := rd.Snapshot.Metadata.ConfState; hasSnapshot && n.applied > 0 {
			for _, id := range slices.Concat(members.Voters, members.Learners) {
				if !slices.Contains(n.memberIDs(), id) {
					n.held.skipped = append(n.held.skipped, id)
				}
			}
		}
		rd.Messages = slices.DeleteFunc(rd.Messages, func(m pb.Message) bool { return slices.Contains(n.held.skipped, m.To) })
	case "held-4":
		for _, s := range rd.ReadStates {
			b := n.asking[binary.BigEndian.Uint64(s.RequestCtx)]
			if b != nil && n.leader == n.id && n.raft.BasicStatus().Term == n.hard.Term {
				n.held.term, n.held.until = n.hard.Term, b.sent.Add(heldSpan)
			}
		}
	}
}
