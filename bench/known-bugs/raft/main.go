// A small Raft store with a synced log, snapshots and exactly-once forwarding. It is correct unless its arguments name bugs.
// It speaks the Maelstrom protocol (lin-kv and lww-map). With the argument "http" it is one server on port 8080 with its data in /data.
// Every request goes through the log, and the node that took it answers from its own state.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand"
	"net/http"
	"os"
	"slices"
	"time"
)

type Raw = json.RawMessage
type Op struct {
	Type   string `json:"type"`
	Key    Raw    `json:"key,omitempty"`
	Value  Raw    `json:"value,omitempty"`
	From   Raw    `json:"from,omitempty"`
	To     Raw    `json:"to,omitempty"`
	Create bool   `json:"create_if_not_exists,omitempty"`
}
type Entry struct {
	Term, Seq int
	Origin    string
	Batch     int64
	Op        Op
}
type Session struct {
	Floor int
	Seen  map[int]bool
}
type State struct {
	Index, Term int
	Data        map[string]Raw
	Sessions    map[string]*Session
}
type Body struct {
	Op
	MsgID   int      `json:"msg_id,omitempty"`
	NodeID  string   `json:"node_id,omitempty"`
	NodeIDs []string `json:"node_ids,omitempty"`
	T       int      `json:",omitempty"`
	Prev    int      `json:",omitempty"`
	PrevT   int      `json:",omitempty"`
	Commit  int      `json:",omitempty"`
	OK      bool     `json:",omitempty"`
	Entries []Entry  `json:",omitempty"`
	Snap    Raw      `json:",omitempty"`
}
type Msg struct {
	Src   string `json:"src"`
	Body  Body   `json:"body"`
	reply chan map[string]any
}
type Record struct {
	Term, At int
	Vote     string
	Entry    *Entry
}
type Pending struct {
	msg        Msg
	entry      Entry
	born, sent time.Time
}
type Change struct {
	before Raw
	batch  int64
}

var (
	bug                              = map[string]bool{}
	dir                              = os.Getenv("ORDEAL_DATA_DIR")
	me, vote, leader                 string
	origin                           = fmt.Sprint(rand.Int63())
	peers                            []string
	term, base, baseTerm, commit, sq int
	recovered                        int
	log                              []Entry
	state                            = State{Data: map[string]Raw{}, Sessions: map[string]*Session{}}
	snapshot                         Raw
	votes                            map[string]bool
	next, match, told                map[string]int
	snapAt                           = map[string]time.Time{}
	pending                          = map[int]*Pending{}
	changes                          = map[string]Change{}
	cache                            = map[string]Raw{}
	wal                              *os.File
	unsynced, out                    bytes.Buffer
	replies                          []func()
	batch                            int64
	deadline, beat                   time.Time
)

const compactEvery = 150

func must[T any](v T, err error) T { check(err); return v }
func check(err error) {
	if err != nil {
		panic(err)
	}
}
func last() int { return base + len(log) }
func termAt(i int) int {
	if i == base {
		return baseTerm
	}
	return log[i-base-1].Term
}
func send(to string, body any) {
	check(json.NewEncoder(&out).Encode(map[string]any{"src": me, "dest": to, "body": body}))
}
func answer(m Msg, r map[string]any) {
	r["in_reply_to"] = m.Body.MsgID
	if m.reply != nil {
		replies = append(replies, func() { m.reply <- r })
	} else {
		send(m.Src, r)
	}
}
func failure(code int) map[string]any { return map[string]any{"type": "error", "code": code} }
func record(at int, e *Entry) {
	check(json.NewEncoder(&unsynced).Encode(Record{term, at, vote, e}))
}
func put(at int, e Entry) { log = append(log[:at-base-1], e); record(at, &e) }
func resetTimer()         { deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond) }
func syncDir() {
	if !bug["no-dir-sync"] {
		d := must(os.Open(dir))
		check(d.Sync())
		d.Close()
	}
}
func replace(name string, content []byte) *os.File {
	f := must(os.Create(dir + "/tmp"))
	must(f.Write(content))
	check(f.Sync())
	check(os.Rename(dir+"/tmp", dir+"/"+name))
	syncDir()
	return f
}
func rewriteLog() {
	unsynced.Reset()
	record(0, nil)
	for i := range log {
		record(base+i+1, &log[i])
	}
	wal.Close()
	wal = replace("wal", unsynced.Bytes())
	unsynced.Reset()
}
func compact() {
	saved := state
	if bug["compact-off-by-one"] { // The snapshot claims the next entry too.
		saved.Index++
	}
	if bug["lost-tombstone"] { // The new snapshot is merged over the old one, which still has the deleted keys.
		old := State{Data: map[string]Raw{}}
		json.Unmarshal(snapshot, &old)
		maps.Copy(old.Data, state.Data)
		saved.Data = old.Data
	}
	snapshot = must(json.Marshal(saved))
	log, base, baseTerm = slices.Clone(log[state.Index-base:]), state.Index, state.Term
	if bug["truncate-first"] { // The log is cut before the snapshot is safe.
		rewriteLog()
	}
	replace("snapshot", snapshot).Close()
	rewriteLog()
}
func load(raw Raw) {
	fresh := State{}
	check(json.Unmarshal(raw, &fresh))
	if bug["old-data"] && len(fresh.Sessions) > 14 { // Only a store that has had many restarts is affected.
		clear(fresh.Data)
	}
	state, snapshot, base, baseTerm, commit = fresh, raw, fresh.Index, fresh.Term, fresh.Index
}
func recoverFiles() {
	if raw, err := os.ReadFile(dir + "/snapshot"); err == nil {
		load(raw)
	}
	raw, _ := os.ReadFile(dir + "/wal")
	for _, line := range bytes.Split(raw, []byte("\n")) {
		var r Record
		if json.Unmarshal(line, &r) != nil {
			break
		}
		term, vote = r.Term, r.Vote
		if r.Entry != nil && r.At <= base {
			log = nil
		} else if r.Entry != nil && r.At <= last()+1 {
			log = append(log[:r.At-base-1], *r.Entry)
		}
	}
	rewriteLog()
	if bug["crash-recovery"] && len(log) > 0 {
		panic(fmt.Sprintf("entry %d is beyond the commit index %d", last(), commit))
	}
	if bug["no-append"] && len(raw) > 0 { // Reopened without O_APPEND, so only the next restart suffers.
		wal = must(os.OpenFile(dir+"/wal", os.O_WRONLY, 0))
	}
	if bug["stale-cache"] { // Warmed from the snapshot. Replaying the log does not invalidate it.
		recovered = last()
		for k, v := range state.Data {
			cache[k] = v
		}
	}
}
func execute(e Entry) map[string]any {
	op, k := e.Op, string(e.Op.Key)
	now, r := state.Data[k], map[string]any{"type": op.Type + "_ok"}
	switch op.Type {
	case "read", "get":
		if r["value"] = now; now == nil {
			return failure(20)
		}
	case "write", "put":
		state.Data[k], changes[k] = op.Value, Change{now, e.Batch}
	case "remove":
		delete(state.Data, k)
	case "cas":
		seen := now
		if c := changes[k]; bug["race-1ms"] && e.Batch == c.batch { // All of a batch compare with the state before it.
			seen = c.before
		}
		if seen == nil && !op.Create {
			return failure(20)
		} else if seen != nil && !bytes.Equal(seen, op.From) {
			return failure(22)
		}
		state.Data[k], changes[k] = op.To, Change{now, e.Batch}
	}
	return r
}
func apply() {
	for state.Index < commit {
		e := log[state.Index-base]
		state.Index, state.Term = state.Index+1, e.Term
		if state.Index > recovered && e.Op.Type != "read" && e.Op.Type != "get" {
			delete(cache, string(e.Op.Key))
		}
		s := state.Sessions[e.Origin]
		if s == nil {
			s = &Session{Seen: map[int]bool{}}
			state.Sessions[e.Origin] = s
		}
		if (e.Seq <= s.Floor || s.Seen[e.Seq]) && !bug["retry-twice"] {
			continue
		}
		for s.Seen[e.Seq] = true; s.Floor < e.Seq-200; delete(s.Seen, s.Floor) {
			s.Floor++
		}
		r := execute(e)
		if p := pending[e.Seq]; p != nil && e.Origin == origin {
			answer(p.msg, r)
			delete(pending, e.Seq)
		}
	}
	if state.Index-base >= compactEvery {
		compact()
	}
}
func propose(e Entry) { e.Term, e.Batch = term, batch; put(last()+1, e) }
func countVotes() {
	if 2*len(votes) > len(peers)+1 {
		leader, votes, next, match, told = me, nil, map[string]int{}, map[string]int{}, map[string]int{}
		for _, p := range peers {
			next[p] = last() + 1
		}
		propose(Entry{})
	}
}
func handle(m Msg) {
	b := m.Body
	if me == "" && b.Type != "init" {
		return
	}
	if b.T > term {
		if bug["crash-deposed"] && leader == me && commit > 1 {
			panic(fmt.Sprintf("%s still leads in term %d", me, b.T))
		}
		term, vote, leader, votes = b.T, "", "", nil
		record(0, nil)
	}
	tell := func(kind string, ok bool, prev int) {
		send(m.Src, Body{Op: Op{Type: kind}, T: term, OK: ok, Prev: prev})
	}
	switch b.Type {
	case "init":
		me, peers = b.NodeID, slices.DeleteFunc(b.NodeIDs, func(n string) bool { return n == b.NodeID })
		if len(peers) > 0 {
			resetTimer()
		}
		answer(m, map[string]any{"type": "init_ok"})
	case "read", "write", "cas", "get", "put", "remove":
		if v := cache[string(b.Key)]; v != nil && (b.Type == "read" || b.Type == "get") {
			answer(m, map[string]any{"type": b.Type + "_ok", "value": v})
		} else if v := state.Data[string(b.Key)]; bug["candidate-read"] && votes != nil && v != nil && b.Type == "read" {
			answer(m, map[string]any{"type": "read_ok", "value": v}) // A node that is cut off serves its own state.
		} else if b.Key == nil {
			answer(m, failure(10))
		} else {
			sq++
			pending[sq] = &Pending{msg: m, entry: Entry{Origin: origin, Seq: sq, Op: b.Op}, born: time.Now()}
		}
	case "forward":
		if leader == me {
			propose(b.Entries[0])
		}
	case "vote":
		mine := termAt(last())
		ok := b.T == term && (vote == "" || vote == m.Src) && (b.PrevT > mine || b.PrevT == mine && b.Prev >= last())
		if ok {
			vote = m.Src
			record(0, nil)
			resetTimer()
		}
		tell("voted", ok, 0)
	case "voted":
		if b.T == term && b.OK && votes != nil {
			votes[m.Src] = true
			countVotes()
		}
	case "entries":
		if b.T < term {
			tell("appended", false, 0)
			return
		}
		leader, votes = m.Src, nil
		resetTimer()
		if b.Snap != nil && b.Prev > commit && (b.Prev > last() || termAt(b.Prev) != b.PrevT) {
			if b.Prev <= last() { // Its entries conflict, so they must not outlive a crash.
				log = log[:b.Prev-base-1]
				rewriteLog()
			}
			replace("snapshot", b.Snap).Close()
			load(b.Snap)
			log = nil
			rewriteLog()
		}
		if b.Prev > last() || b.Prev >= base && termAt(b.Prev) != b.PrevT {
			tell("appended", false, commit)
			return
		}
		for i, e := range b.Entries {
			if at := b.Prev + i + 1; at > base && (at > last() || termAt(at) != e.Term) {
				put(at, e)
			}
		}
		commit = max(commit, min(b.Commit, b.Prev+len(b.Entries)))
		tell("appended", true, b.Prev+len(b.Entries))
	case "appended":
		if b.T == term && leader == me && b.OK {
			match[m.Src] = max(match[m.Src], b.Prev)
		} else if b.T == term && leader == me {
			next[m.Src] = min(last(), max(b.Prev, match[m.Src])) + 1
		}
	default:
		answer(m, failure(10))
	}
}
func step() {
	now := time.Now()
	if leader != me && now.After(deadline) {
		term, vote, leader, votes = term+1, me, "", map[string]bool{me: true}
		record(0, nil)
		resetTimer()
		for _, p := range peers {
			send(p, Body{Op: Op{Type: "vote"}, T: term, Prev: last(), PrevT: termAt(last())})
		}
		countVotes()
	}
	for seq, p := range pending {
		if now.Sub(p.born) > 900*time.Millisecond {
			answer(p.msg, failure(13))
			delete(pending, seq)
		} else if leader != "" && now.Sub(p.sent) > 200*time.Millisecond {
			if p.sent = now; leader == me {
				propose(p.entry)
			} else {
				send(leader, Body{Op: Op{Type: "forward"}, Entries: []Entry{p.entry}})
			}
		}
	}
	if leader == me {
		resetTimer()
		all := []int{last()}
		for _, p := range peers {
			all = append(all, match[p])
		}
		slices.Sort(all)
		if n := all[(len(all)-1)/2]; n > commit && termAt(n) == term {
			commit = n
		}
		isDue := now.Sub(beat) > 80*time.Millisecond
		if isDue {
			beat = now
		}
		for _, p := range peers {
			b := Body{Op: Op{Type: "entries"}, T: term, Commit: commit, Prev: next[p] - 1}
			if b.Prev < base && now.Sub(snapAt[p]) > 80*time.Millisecond {
				b.Prev, b.Snap, snapAt[p] = base, snapshot, now
			}
			if b.Prev >= base && (isDue || b.Snap != nil || b.Prev < last() || told[p] < commit) {
				b.PrevT, b.Entries = termAt(b.Prev), log[b.Prev-base:]
				next[p], told[p] = last()+1, commit
				send(p, b)
			}
		}
	}
	// Nothing leaves the node before its log is on disk.
	if unsynced.Len() > 0 {
		must(wal.Write(unsynced.Bytes()))
		check(wal.Sync())
		unsynced.Reset()
	}
	apply()
	os.Stdout.Write(out.Bytes())
	for _, reply := range replies {
		reply()
	}
	out.Reset()
	replies = nil
}
func main() {
	for _, name := range os.Args[1:] {
		bug[name] = true
	}
	inbox := make(chan Msg, 4096)
	if bug["http"] {
		dir, me = "/data", "only"
		go func() {
			check(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				m := Msg{reply: make(chan map[string]any, 1)}
				json.NewDecoder(r.Body).Decode(&m.Body.Op)
				inbox <- m
				json.NewEncoder(w).Encode(<-m.reply)
			})))
		}()
	} else {
		go func() {
			for lines := json.NewDecoder(bufio.NewReader(os.Stdin)); ; {
				var m Msg
				if lines.Decode(&m) != nil {
					os.Exit(0)
				}
				inbox <- m
			}
		}()
	}
	recoverFiles()
	for tick := time.Tick(25 * time.Millisecond); ; {
		batch++
		select {
		case m := <-inbox:
			handle(m)
		case <-tick:
		}
		if bug["race-1ms"] { // Requests within 1 ms share a batch.
			time.Sleep(time.Millisecond)
		}
		for n := len(inbox); n > 0; n-- {
			handle(<-inbox)
		}
		if me != "" {
			step()
		}
	}
}
