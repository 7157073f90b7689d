// Each mistake in a procedure has a schedule in which a client sees a violation, a node crashes or the store hangs.

package main

import (
	"fmt"
	"maps"
	"testing"
)

// A schedule begins with n1 as the leader and k=0. It returns whether it showed its symptom, which the correct store must not.
type schedule struct {
	nodes int
	shows func(c *cluster) bool
}

var schedules = map[string]schedule{
	"change-twice": {3, func(c *cluster) bool {
		c.isolate(2)
		c.ask(2, change("remove", 3))
		c.expect(204, c.ask(1, change("remove", 3)))
		c.heal()
		c.wait(3)
		return len(c.crashes) > 0
	}},
	"join-or-found": {3, func(c *cluster) bool {
		c.removeAndAdd(3)
		c.isolate(3)
		c.start(3)
		c.wait(25)
		c.heal()
		c.lose()
		c.start(3)
		c.wait(25)
		return c.read(3) != "0"
	}},
	"restart-forgets-members": {3, func(c *cluster) bool {
		c.replace(3)
		c.start(1)
		c.elect(1)
		return c.hangs(3)
	}},
	"transfer-never-ends": {3, func(c *cluster) bool {
		c.isolate(2)
		transfer := c.ask(1, command{Op: "transfer-leadership"})
		c.wait(transferTicks)
		c.expect(504, transfer)
		c.lose()
		c.heal()
		return c.hangs(1) && c.hangs(2) && c.hangs(3)
	}},
}

func TestEachMistakeInAProcedureShows(t *testing.T) {
	all := maps.Clone(schedules)
	maps.Copy(all, heldSchedules)
	for name, s := range all {
		for _, mistake := range []string{"none", name} {
			t.Run(name+"/"+mistake, func(t *testing.T) {
				c := ledCluster(t, s.nodes, mistake)
				if shown := s.shows(c); shown != (mistake == name) {
					t.Errorf("symptom shown: %v", shown)
				}
				if mistake == "none" && len(c.crashes) > 0 {
					t.Error(c.crashes)
				}
			})
		}
	}
}

func TestALateRemovalSparesTheNewMember(t *testing.T) {
	c := ledCluster(t, 5, "none")
	c.isolate(2)
	late := c.ask(2, change("remove", 5))
	c.replace(5)
	c.heal()
	c.wait(3)
	c.expect(204, c.ask(1, change("wait", 5)))
	if result(late).status == 204 {
		t.Error("the removal was acknowledged, although the node is a member")
	}
}

func TestEveryCommandCanBeRepeated(t *testing.T) {
	c := ledCluster(t, 3, "none")
	c.expect(204, c.ask(1, change("remove", 3)))
	c.expect(409, c.ask(1, change("remove", 2)))
	c.removeAndAdd(3)
	c.expect(204, c.ask(2, change("add", 3)))
	c.expect(409, c.ask(2, change("wait", 3)))
	if list := result(c.ask(2, command{Op: "list"})).value; list != "n1 voter id=1\nn2 voter id=2\nn3 learner id=1003\n" {
		t.Error(list)
	}
}

func ledCluster(t *testing.T, size int, mistake string) *cluster {
	c := newCluster(t, size, mistake)
	c.elect(1)
	c.expect(204, c.put(1, "0"))
	return c
}

func change(op string, slot int) command { return command{Op: op, Member: uint64(slot)} }

func (c *cluster) expect(status int, q *request) {
	c.Helper()
	if actual := result(q).status; actual != status {
		c.Fatalf("%s has the status %d, not %d", q.Op, actual, status)
	}
}

// elect lets an election timeout pass, after which only this node campaigns.
func (c *cluster) elect(slot int) {
	c.Helper()
	c.clock = c.clock.Add(10 * tick)
	for other := range c.nodes {
		for range 10 {
			c.on(other, func(n *node) { n.raft.TickQuiesced() })
		}
	}
	c.on(slot, func(n *node) { n.raft.Campaign() })
	c.settle()
	if n := c.nodes[slot]; n.leader != n.id {
		c.Fatalf("n%d was not elected", slot)
	}
}

func (c *cluster) removeAndAdd(slot int) {
	c.expect(204, c.ask(1, change("remove", slot)))
	c.wipe(slot)
	c.expect(204, c.ask(1, change("add", slot)))
}

func (c *cluster) replace(slot int) {
	c.removeAndAdd(slot)
	c.start(slot)
	c.wait(3)
	c.expect(204, c.ask(1, change("wait", slot)))
}

func (c *cluster) put(slot int, value string) *request {
	return c.ask(slot, command{Op: "put", Key: "k", To: value})
}

func (c *cluster) fill(slot, count int) {
	for i := range count {
		c.expect(204, c.ask(slot, command{Op: "put", Key: fmt.Sprint("filler", i), To: "1"}))
	}
}

// read rejects a read that failed, so that no schedule passes because the store is unavailable.
func (c *cluster) read(slot int) string {
	c.Helper()
	a := result(c.ask(slot, command{Op: "get", Key: "k"}))
	if a.status != 200 && a.status != 404 {
		c.Fatalf("a read has the status %d", a.status)
	}
	return a.value
}

// hangs returns whether a node accepts no write for a minute.
func (c *cluster) hangs(slot int) bool {
	for range 60 {
		write := c.put(slot, "again")
		if c.wait(10); result(write).status == 204 {
			return false
		}
	}
	return true
}
