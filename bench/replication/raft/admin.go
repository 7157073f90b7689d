// The admin commands, each of which asks the node that it runs on.
//
//	raftkv list | remove HOST | add HOST | wait HOST | transfer-leadership

package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"
)

var adminCommands = []string{"list", "remove", "add", "wait", "transfer-leadership"}

var failures = map[int]string{
	400: "no such peer",
	409: "the current members do not allow that",
	503: "this node cannot do that now",
	504: "timed out; the outcome is unknown",
}

func hostOf(peer string) string {
	host, _, _ := net.SplitHostPort(peer)
	return host
}

func admin(op string, arguments []string) {
	text, err := call("127.0.0.1", op, append(arguments, "")[0], requestTimeout+time.Second)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Print(text)
}

func call(host, op, member string, timeout time.Duration) (string, error) {
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Post("http://"+net.JoinHostPort(host, "8080")+"/admin/"+op+"?member="+url.QueryEscape(member), "", nil)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		return "", fmt.Errorf("%s: %d %s", op, response.StatusCode, failures[response.StatusCode])
	}
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

func (n *node) serveAdmin(w http.ResponseWriter, r *http.Request) {
	c := command{Op: r.PathValue("op")}
	a := answer{status: 400}
	switch c.Op {
	case "list", "transfer-leadership":
		a = n.serve(r.Context(), c)
	case "remove", "add", "wait", "join":
		if i := slices.IndexFunc(n.peers, func(peer string) bool { return hostOf(peer) == r.FormValue("member") }); i >= 0 {
			c.Member = uint64(i + 1)
			a = n.serve(r.Context(), c)
		}
	}
	w.WriteHeader(a.status)
	io.WriteString(w, a.value)
}
