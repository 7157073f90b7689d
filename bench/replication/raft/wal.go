// The write-ahead log stores the snapshot, the entries and the vote.

package main

import (
	"encoding/binary"
	"hash/crc32"
	"log"
	"os"
	"path/filepath"

	pb "go.etcd.io/raft/v3/raftpb"
)

// The log is one file of checksummed records. The first holds the snapshot; a new snapshot replaces the file.
type wal struct {
	dir  string
	file *os.File
}

func record(s *pb.Snapshot, h pb.HardState, entries []pb.Entry) []byte {
	body, err := (&pb.Message{Snapshot: s, Term: h.Term, Vote: h.Vote, Commit: h.Commit, Entries: entries}).Marshal()
	must(err)
	head := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	return append(binary.BigEndian.AppendUint32(head, crc32.ChecksumIEEE(body)), body...)
}

func parse(data []byte) (m pb.Message, size int) {
	if len(data) < 8 {
		return m, 0
	}
	size = 8 + int(binary.BigEndian.Uint32(data))
	if size == 8 || size > len(data) || crc32.ChecksumIEEE(data[8:size]) != binary.BigEndian.Uint32(data[4:]) || m.Unmarshal(data[8:size]) != nil {
		return m, 0
	}
	return m, size
}

// A new member has no founders, and begins with an empty snapshot.
func openWAL(dir string, founders []uint64) (w *wal, s pb.Snapshot, h pb.HardState, entries []pb.Entry) {
	w = &wal{dir: dir}
	data, err := os.ReadFile(filepath.Join(dir, "wal"))
	if os.IsNotExist(err) {
		if len(founders) > 0 {
			s.Metadata = pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: pb.ConfState{Voters: founders}}
			h = pb.HardState{Term: 1, Commit: 1}
		}
		w.replace(s, h, nil)
		return
	}
	must(err)
	hasSnapshot := false
	for m, size := parse(data); size > 0; m, size = parse(data) {
		data = data[size:]
		if m.Snapshot != nil {
			s, hasSnapshot = *m.Snapshot, true
		}
		h = pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
		for _, e := range m.Entries {
			at := int(e.Index - s.Metadata.Index - 1)
			entries = append(entries[:at], e)
		}
	}
	if !hasSnapshot {
		log.Fatal("the log is damaged: no snapshot")
	}
	if len(data) > 0 {
		log.Printf("dropping a torn tail of %d bytes", len(data))
	}
	w.replace(s, h, entries)
	return
}

func (w *wal) append(h pb.HardState, entries []pb.Entry, sync bool) {
	_, err := w.file.Write(record(nil, h, entries))
	must(err)
	if sync {
		must(w.file.Sync())
	}
}

func (w *wal) replace(s pb.Snapshot, h pb.HardState, entries []pb.Entry) {
	f := replaceFile(filepath.Join(w.dir, "wal"), record(&s, h, entries))
	w.file.Close()
	w.file = f
}

func replaceFile(path string, data []byte) *os.File {
	f, err := os.Create(path + ".new")
	must(err)
	_, err = f.Write(data)
	must(err)
	must(f.Sync())
	must(os.Rename(f.Name(), path))
	d, err := os.Open(filepath.Dir(path))
	must(err)
	must(d.Sync())
	d.Close()
	return f
}
