// An operator replaces members and transfers leadership under load, while links are cut and nodes are killed.
// A seed fixes the faults and the requests, but not the library's election timeouts.

package main

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

var seeds = flag.Int("seeds", 2, "the number of simulations of each kind")

type simulation struct {
	*cluster
	random   *rand.Rand
	writes   []*request
	reads    map[*request]int // the status of the key's write when the read began
	chains   map[uint64]uint32
	member   int      // the node that is being replaced
	steps    []string // what remains of its replacement
	attempt  *request
	replaced int
}

// With MUTANT, this shows whether the simulation finds that mistake.
func TestTheStoreSurvivesOverlaps(t *testing.T) { simulate(t, cmp.Or(mutant, "none"), true, true) }

// A mistake must need both a procedure and a fault.
func TestNoMistakeInAProcedureShowsWithoutAnOverlap(t *testing.T) {
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(schedules)), slices.Sorted(maps.Keys(heldSchedules))) {
		t.Run(name+"/faults", func(t *testing.T) { simulate(t, name, true, false) })
		t.Run(name+"/procedures", func(t *testing.T) { simulate(t, name, false, true) })
	}
}

func simulate(t *testing.T, mistake string, hasFaults, hasProcedures bool) {
	replaced := 0
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &simulation{cluster: newCluster(t, 3+2*(seed%2), mistake), random: rand.New(rand.NewPCG(uint64(seed), 0)),
				reads: map[*request]int{}, chains: map[uint64]uint32{}}
			for range 900 {
				s.tick()
				for range 4 {
					s.act(hasFaults, hasProcedures)
				}
			}
			s.finish()
			replaced += s.replaced
		})
	}
	t.Logf("%d members were replaced", replaced)
	if hasProcedures && replaced < *seeds {
		t.Error("that is too few")
	}
}

func (s *simulation) anyNode() int        { return 1 + s.random.IntN(len(s.peers)) }
func (s *simulation) oneIn(odds int) bool { return s.random.IntN(odds) == 0 }

// With faults, act leaves some packets on the wire, so that a fault can fall between any two of them.
func (s *simulation) act(hasFaults, hasProcedures bool) {
	if s.oneIn(3) {
		s.writes = append(s.writes, s.send(s.anyNode(), command{Op: "put", Key: fmt.Sprint(len(s.writes)), To: "1"}))
	} else if count := len(s.writes); count > 0 && s.oneIn(2) {
		write := s.writes[count-1-s.random.IntN(min(count, 1<<s.random.IntN(10)))]
		status := result(write).status
		s.reads[s.send(s.anyNode(), command{Op: "get", Key: write.Key})] = status
	}
	if hasProcedures {
		if len(s.steps) == 0 && s.oneIn(20) {
			s.member, s.steps = s.anyNode(), []string{"remove", "add", "wait"}
		}
		if s.oneIn(20) {
			s.send(s.anyNode(), command{Op: "transfer-leadership"})
		}
		s.operate()
	}
	if !hasFaults {
		s.settle()
	} else if s.deliver(s.random.IntN(20 * len(s.peers))); s.oneIn(25) {
		s.disturb()
	}
	s.check()
}

// operate repeats a step on random nodes until one acknowledges it. It often gives up on a request, which may still arrive.
func (s *simulation) operate() {
	if len(s.steps) == 0 {
		return
	}
	if s.attempt != nil && result(s.attempt).status == 204 {
		switch s.steps[0] {
		case "remove":
			s.wipe(s.member)
		case "add":
			s.start(s.member)
		case "wait":
			s.replaced++
		}
		s.steps, s.attempt = s.steps[1:], nil
	} else if asked := s.anyNode(); asked != s.member && (s.attempt == nil || s.attempt.answered || s.oneIn(30)) {
		if s.attempt != nil {
			s.attempt.deadline = s.clock
		}
		s.attempt = s.send(asked, change(s.steps[0], s.member))
	}
}

func (s *simulation) disturb() {
	a, b := s.anyNode(), s.anyNode()
	switch s.random.IntN(10) {
	case 0:
		s.isolate(a)
	case 1:
		s.blocks = func(p packet) bool { return (p.from == a || p.from == b) != (p.to == a || p.to == b) }
	case 2:
		s.blocks = func(p packet) bool { return p.to == a && p.from != b }
	case 3:
		s.kill(a)
	case 4:
		s.kill(a)
		s.revive()
	case 5:
		s.lose()
	default:
		s.heal()
		s.revive()
	}
}

func (s *simulation) revive() {
	for slot := 1; slot <= len(s.peers); slot++ {
		awaitsAdd := slot == s.member && len(s.steps) > 0 && s.steps[0] == "add"
		if s.nodes[slot] == nil && !awaitsAdd {
			s.start(slot)
		}
	}
}

func (s *simulation) check() {
	if len(s.crashes) > 0 {
		s.Fatal(s.crashes)
	}
	for read, written := range s.reads {
		if status := result(read).status; written == 204 && status == 404 || written == 503 && status == 200 {
			s.Fatalf("a write had the status %d, and a later read %d", written, status)
		}
		if read.answered {
			delete(s.reads, read)
		}
	}
	for _, n := range s.nodes {
		if n == nil {
			continue
		}
		if chain, ok := s.chains[n.applied]; ok && chain != n.state.Chain {
			s.Fatalf("nodes applied different entries up to %d", n.applied)
		}
		s.chains[n.applied] = n.state.Chain
	}
}

// finish heals and completes the replacement. Then every node must accept writes, agree on the members and hold all data.
func (s *simulation) finish() {
	s.heal()
	for i := 0; i < 40 || len(s.steps) > 0; i++ {
		if i > 600 {
			s.Fatalf("n%d is stuck at %s", s.member, s.steps[0])
		}
		s.revive()
		s.operate()
		s.wait(1)
	}
	for slot := 1; slot <= len(s.peers); slot++ {
		if s.hangs(slot) {
			s.Fatalf("n%d accepts no writes", slot)
		}
		if n := s.nodes[slot]; len(n.members.Voters) != len(s.peers) || n.list() != s.nodes[1].list() {
			s.Fatalf("n%d has the members %v", slot, n.members)
		}
		for _, write := range s.writes {
			if _, ok := s.nodes[slot].state.Data[write.Key]; !ok && result(write).status == 204 {
				s.Fatalf("n%d lacks an acknowledged write", slot)
			}
		}
	}
	s.check()
}
