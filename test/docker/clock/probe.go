// Reads the time and waits as a Go program does, with the output of probe.c.
package main

import (
	"fmt"
	"net"
	"syscall"
	"time"
)

const span = 200 * time.Millisecond

// No clock fault changes the ticks of the kernel.
func trueMs() uintptr {
	ticks, _ := syscall.Times(&syscall.Tms{})
	return 10 * ticks
}

func wait(name string, act func()) {
	trueStart, start := trueMs(), time.Now()
	act()
	fmt.Println("wait", name, time.Since(start).Milliseconds(), trueMs()-trueStart)
}

func main() {
	fmt.Println("wall go", time.Now().Unix())
	wait("go-sleep", func() { time.Sleep(span) })
	wait("go-deadline", func() {
		socket, _ := net.ListenPacket("udp", "127.0.0.1:0")
		socket.SetDeadline(time.Now().Add(span))
		socket.ReadFrom(make([]byte, 1))
	})
}
