// A leader hands over to the next voter. Raft rejects writes meanwhile, and gives up after one election timeout.

package main

import (
	"log"
	"slices"

	"go.etcd.io/raft/v3"
)

const transferTicks = 20

func (n *node) startTransfer(q *request) {
	if n.leader != n.id || n.transfer != nil {
		q.answer(answer{status: 503})
		return
	}
	voters := n.members.Voters
	successor := voters[(slices.Index(voters, n.id)+1)%len(voters)]
	n.transfer = q
	n.raft.TransferLeader(successor)
}

func (n *node) tickTransfer() {
	if q := n.transfer; q != nil {
		if q.ticks++; q.ticks >= transferTicks {
			n.endTransfer(504)
			if mutant == "transfer-never-ends" { // only a new leader ends a transfer
				n.transfer = q
			}
		}
	}
}

func (n *node) blocksWrites() bool { return mutant == "transfer-never-ends" && n.transfer != nil }

func (n *node) noticeSuccessor() {
	if n.transfer != nil && n.leader != raft.None && n.leader != n.id {
		log.Printf("transferred leadership to %d", n.leader)
		n.endTransfer(204)
	}
}

func (n *node) endTransfer(status int) {
	n.transfer.answer(answer{status: status})
	n.transfer = nil
}
