// The schedules of the held-out mistakes. Do not read this file while you work on the search.

package main

var heldSchedules = map[string]schedule{
	"held-1": {3, func(c *cluster) bool {
		c.isolate(1)
		c.put(1, "1")
		c.put(1, "1")
		c.ask(1, change("remove", 3))
		c.start(1)
		c.elect(2)
		c.expect(204, c.put(2, "2"))
		c.fill(2, 3)
		c.lose()
		c.heal()
		return c.hangs(1)
	}},
	"held-2": {3, func(c *cluster) bool {
		c.replace(3)
		c.start(3)
		return len(c.crashes) > 0
	}},
	"held-3": {5, func(c *cluster) bool {
		c.isolate(2)
		c.replace(5)
		c.fill(1, snapshotEvery)
		c.lose()
		c.heal()
		c.wait(3)
		c.expect(204, c.ask(1, command{Op: "transfer-leadership"}))
		return c.hangs(5)
	}},
	"held-4": {3, func(c *cluster) bool {
		c.read(1)
		c.blocks = func(p packet) bool { return p.to == 1 }
		c.ask(1, command{Op: "transfer-leadership"})
		c.expect(204, c.put(2, "1"))
		read := c.ask(1, command{Op: "get", Key: "k"})
		c.heal()
		c.wait(3)
		c.expect(200, read)
		return result(read).value != "1"
	}},
}
