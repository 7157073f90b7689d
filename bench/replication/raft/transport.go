// The transport carries Raft messages between nodes.

package main

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"syscall"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// One TCP stream to each peer. A stream that makes no progress for five seconds is replaced.
type transport struct {
	inbox   chan pb.Message
	reports chan func(*raft.RawNode)
	queues  map[uint64]chan pb.Message
}

// Replaced in tests.
var connect = listen

func listen(self uint64, peers []string) *transport {
	t := &transport{make(chan pb.Message, 4096), make(chan func(*raft.RawNode), 4096), map[uint64]chan pb.Message{}}
	for i, address := range peers {
		if id := uint64(i + 1); id != self {
			queue := make(chan pb.Message, 4096)
			t.queues[id] = queue
			go t.write(address, queue)
		}
	}
	l, err := net.Listen("tcp", ":7000")
	must(err)
	go func() {
		for {
			c, err := l.Accept()
			must(err)
			go t.read(c)
		}
	}()
	return t
}

func (t *transport) send(messages []pb.Message) {
	for _, m := range messages {
		select {
		case t.queues[slotOf(m.To)] <- m:
		default:
			go t.report(m, false)
		}
	}
}

func (t *transport) report(m pb.Message, sent bool) {
	if m.Type == pb.MsgSnap {
		result := map[bool]raft.SnapshotStatus{true: raft.SnapshotFinish, false: raft.SnapshotFailure}[sent]
		t.reports <- func(r *raft.RawNode) { r.ReportSnapshot(m.To, result) }
	} else if !sent {
		t.reports <- func(r *raft.RawNode) { r.ReportUnreachable(m.To) }
	}
}

func (t *transport) write(address string, queue chan pb.Message) {
	const tcpUserTimeout = 18
	dialer := net.Dialer{Timeout: time.Second, Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) { syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, 5000) })
	}}
	var c net.Conn
	var closed chan struct{}
	var failed time.Time
	for m := range queue {
		select {
		case <-closed:
			c.Close()
			c, closed = nil, nil
		default:
		}
		if c == nil && time.Since(failed) > 50*time.Millisecond {
			if fresh, err := dialer.Dial("tcp", address); err != nil {
				failed = time.Now()
			} else {
				ended := make(chan struct{})
				c, closed = fresh, ended
				go func() { io.Copy(io.Discard, fresh); close(ended) }()
			}
		}
		sent := false
		if c != nil {
			body, _ := m.Marshal()
			_, err := c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
			sent = err == nil
		}
		t.report(m, sent)
	}
}

func (t *transport) read(c net.Conn) {
	defer c.Close()
	r := bufio.NewReader(c)
	for {
		var size uint32
		if binary.Read(r, binary.BigEndian, &size) != nil || size > 1<<28 {
			return
		}
		body := make([]byte, size)
		var m pb.Message
		if _, err := io.ReadFull(r, body); err != nil || m.Unmarshal(body) != nil {
			return
		}
		t.inbox <- m
	}
}
