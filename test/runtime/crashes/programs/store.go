// Crashes in the way that its first argument names. The second is a key.
package main

import (
	"fmt"
	"log"
	"os"
	"time"
)

type Store struct{ next *Store }

func (s *Store) apply(how string, key string) {
	switch how {
	case "panic":
		panic(fmt.Errorf("key %q is at index %d, after %v", key, os.Getpid(), time.Duration(os.Getpid()<<len(key))))
	case "nil":
		s.next.next = nil
	case "index":
		fmt.Println(os.Args[len(key)])
	case "logged":
		log.Panicf("cannot open /data/%s.wal", key)
	case "fatal":
		log.Fatalf("cannot reach 10.0.0.%d:80", len(key))
	case "deadlock":
		select {}
	}
}

func (s *Store) compact() { s.next.next = nil }

func main() {
	log.Println("error: a harmless one for", os.Args[2])
	if os.Args[1] == "other" {
		go func() { new(Store).compact() }()
		time.Sleep(time.Minute)
	}
	new(Store).apply(os.Args[1], os.Args[2])
}
